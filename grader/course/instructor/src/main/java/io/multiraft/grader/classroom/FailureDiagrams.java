// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.grading.SubmissionGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Language;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The diagrams of failed tests. A class is graded without them, to save time. To get one, the test is run again, with
 * the stored code and the settings of the result. The page is kept in the results folder.
 */
public final class FailureDiagrams {
    private static final Pattern HEADING =
            Pattern.compile("(?<=<script type=\"application/json\" id=\"heading-data\">).*?(?=</script>)");

    /** A page in a frame has no address in which it could note the selected event. */
    private static final String WITHOUT_ADDRESS = "<head><script>history.replaceState = () => {};</script>";

    private final Path home;
    private final Map<Path, Object> locks = new ConcurrentHashMap<>();

    /** {@code home} is the root of this repository. */
    public FailureDiagrams(Path home) {
        this.home = home;
    }

    /**
     * The page that shows how {@code test} fails, without seeds; empty if the failure cannot be shown.
     *
     * @param sandbox is asked only if the test has to be run
     */
    public Optional<String> page(
            GradedAssignment lab, SubmissionResult result, GradeReport.Test test, Supplier<Sandbox.Mode> sandbox) {
        // the name depends on all that decides the failure, so that a diagram is never shown for another result
        String name = Revision.nameOf(result.code() + result.settings())
                + Language.current().suffix();
        Path file = lab.store().folder().resolve("diagrams").resolve(name + ".html");
        synchronized (locks.computeIfAbsent(file, _ -> new Object())) { // a team has one diagram
            if (!Files.exists(file)) {
                draw(lab, result, test, sandbox.get()).ifPresent(page -> FileAccess.write(file, page));
            }
        }
        return Optional.of(file).filter(Files::exists).map(FileAccess::read).filter(page -> !page.isEmpty());
    }

    /** The files of the failure have the student's code and the seed of the run. A report names them relative to {@link #home}. */
    private Optional<String> draw(
            GradedAssignment lab, SubmissionResult result, GradeReport.Test test, Sandbox.Mode sandbox) {
        Duration timeLimit = Duration.ofMinutes(lab.options().timeLimitMinutes());
        Path files = FileAccess.unchecked(
                () -> Files.createTempDirectory(Files.createDirectories(home.resolve(".lab")), "diagram-"));
        try {
            return new GradingProcess(home, timeLimit, sandbox)
                    .grade(test.name(), lab.store().code(result.code()), result.settings(), Language.current(), files)
                    .report()
                    .map(SubmissionGrading.Result::report)
                    .filter(report -> !report.hasErrors())
                    .flatMap(report -> report.allTests().findFirst())
                    .map(again -> pageOf(again, test));
        } finally {
            FileAccess.deleteFolder(files);
        }
    }

    private String pageOf(GradeReport.Test again, GradeReport.Test original) {
        GradeReport.Failure failure = again.failure();
        if (failure == null
                || failure.picture() == null
                || failure.property() != original.failure().property()) {
            return "";
        }
        return withoutSeeds(FileAccess.read(home.resolve(failure.picture())), again.seed());
    }

    /** The seed of the run is in the command that replays it. */
    static String withoutSeeds(String page, long seed) {
        return HEADING.matcher(page)
                .replaceFirst(heading -> Matcher.quoteReplacement(heading.group()
                        .replaceFirst(",\"replay\":\"(?:[^\"\\\\]|\\\\.)*+\"", "")
                        .replace(Long.toString(seed), "?")))
                .replaceFirst("<head>", WITHOUT_ADDRESS);
    }
}
