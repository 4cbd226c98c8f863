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

    /** A method such as {@code RaftNode.requestVote}, and its place in the form {@code PATH:LINE}. */
    record Place(String method, String line) {}

    /** The methods that the page shows unfolded where it opens. None if the test has no page with code. */
    List<Place> mainMethods() {
        return Lists.reverse(code.summary().events()).stream()
                .map(event -> code.mainMethodsOf(event).stream()
                        .flatMap(method -> fileOf(method).stream()
                                .map(file -> new Place(method.name(), home.relativize(file) + ":" + method.line())))
                        .toList())
                .filter(places -> !places.isEmpty())
                .findFirst()
                .orElse(List.of());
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
