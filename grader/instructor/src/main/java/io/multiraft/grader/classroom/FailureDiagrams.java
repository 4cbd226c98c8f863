// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.grading.SubmissionGrading;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Language;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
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
    private final ResultFolder results;
    private final Semester semester;
    private final Map<Path, Object> locks = new ConcurrentHashMap<>();

    /** {@code home} is the root of this repository. */
    public FailureDiagrams(Path home, ResultFolder results, Semester semester) {
        this.semester = semester;
        this.home = home;
        this.results = results;
    }

    /** Whether {@link #page} has to run a test. */
    public boolean isMissing(SubmissionResult result) {
        return !Files.exists(file(result));
    }

    /** The name depends on all that decides the failure, so that a diagram is never shown for another result. */
    private Path file(SubmissionResult result) {
        String identity = result.code() + result.settings();
        return results.diagrams(result.lab())
                .resolve(Hashing.sha256()
                                .hashString(identity, StandardCharsets.UTF_8)
                                .toString()
                                .substring(0, 32) + Language.current().suffix() + ".html");
    }

    /** The page that shows how {@code test} fails, without seeds; empty if the failure cannot be shown. */
    public Optional<String> page(SubmissionResult result, GradeReport.Test test, Sandbox.Mode sandbox) {
        synchronized (locks.computeIfAbsent(file(result), name -> new Object())) { // a team has one diagram
            if (isMissing(result)) {
                draw(result, test, sandbox);
            }
        }
        return Optional.of(file(result))
                .filter(Files::exists)
                .map(FileAccess::read)
                .filter(page -> !page.isEmpty());
    }

    /** The files of the failure have the student's code and the seed of the run. A report names them relative to {@link #home}. */
    private void draw(SubmissionResult result, GradeReport.Test test, Sandbox.Mode sandbox) {
        GradedAssignment lab = semester.lab(result.lab());
        Duration timeLimit = Duration.ofMinutes(lab.facts().options().timeLimitMinutes());
        Path files = FileAccess.unchecked(
                () -> Files.createTempDirectory(Files.createDirectories(home.resolve(".lab")), "diagram-"));
        try {
            new GradingProcess(home, timeLimit, sandbox)
                    .grade(test.name(), lab.store().code(result.code()), result.settings(), Language.current(), files)
                    .report()
                    .map(SubmissionGrading.Result::report)
                    .filter(report -> !report.hasErrors())
                    .map(report -> report.labs().get(0).steps().get(0).tests().get(0))
                    .ifPresent(again -> FileAccess.write(file(result), pageOf(again, test)));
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
