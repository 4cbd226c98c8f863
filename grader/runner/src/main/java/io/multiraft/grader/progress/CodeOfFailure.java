// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import com.google.common.collect.Lists;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.CodeText;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The student's own methods that ran in the marked events of a test's latest page. */
final class CodeOfFailure {
    private final Path home;
    private final CodeText code;

    CodeOfFailure(Path home, String test) {
        this.home = home;
        Optional<CodeSummary> summary =
                new FailurePages(home).latest(test + "-").flatMap(CodeSummary::readBeside);
        this.code =
                new CodeText(summary.orElse(new CodeSummary(List.of(), new Listing(List.of(), null), 0, null, null)));
    }

    /** Empty if the test has no page with code. */
    Text sentences() {
        return code.sentences(method -> fileOf(method).isPresent());
    }

    /** Whether {@code method}, such as {@code RaftNode.requestVote}, ran in a marked event. */
    boolean hasRun(String method) {
        return code.summary().events().stream()
                .flatMap(event -> event.code().calls().stream())
                .anyMatch(call -> code.summary().methodOf(call).name().equals(method));
    }

    /** Where the last marked event has entered the student's code, in the form {@code PATH:LINE}. */
    Optional<String> place() {
        for (CodeSummary.Event event : Lists.reverse(code.summary().events())) {
            for (Listing.Method method : code.mainMethodsOf(event)) {
                Optional<Path> file = fileOf(method);
                if (file.isPresent()) {
                    return Optional.of(home.relativize(file.get()) + ":" + method.line());
                }
            }
        }
        return Optional.empty();
    }

    /** Empty if the student has removed or renamed the method since, or if other code was graded. */
    private Optional<Path> fileOf(Listing.Method method) {
        String name = method.name().substring(method.name().indexOf('.') + 1);
        for (Layer layer : Layer.values()) {
            Path file = SourceTree.ofStudent(home, layer).root().resolve(method.path());
            if (Files.isRegularFile(file)
                    && JavaTokens.of(TextFile.read(file)).stream()
                            .anyMatch(token -> token.text().equals(name))) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }
}
