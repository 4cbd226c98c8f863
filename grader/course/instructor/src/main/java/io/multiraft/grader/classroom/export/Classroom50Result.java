// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.files.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of one submission in the format of Classroom 50, the successor of GitHub Classroom. The platform describes
 * the submission in environment variables. Without them, there is no valid result. All scores are whole numbers, and
 * none may be above its maximum.
 *
 * @param tests results of the tests that the student may see
 */
record Classroom50Result(
        String schema,
        String classroom,
        String assignment,
        @JsonProperty("assignment_type") String assignmentType,
        String owner,
        String submission,
        String commit,
        String release,
        String review,
        String datetime,
        @JsonProperty("graded_at") String gradedAt,
        long score,
        @JsonProperty("max-score") long maxScore,
        List<Test> tests) {
    private static final Pattern TIME_IN_TAG =
            Pattern.compile("submit/(\\d{4}-\\d\\d-\\d\\dT\\d\\d)-(\\d\\d)-(\\d\\dZ).*");

    /**
     * The result of a test.
     *
     * @param output what the student should know about the result; the platform does not define this field, but
     *     preserves it
     */
    record Test(
            @JsonProperty("test-name") String name,
            boolean passed,
            long score,
            @JsonProperty("max-score") long maxScore,
            String output) {}

    static String text(StudentReport report, String lab, ExportFormat.Context context) {
        Map<String, String> environment = context.environment();
        String now = context.now().truncatedTo(ChronoUnit.SECONDS).toString();
        List<String> missing = Stream.of("CLASSROOM", "SUBMISSION_TAG", "COMMIT_URL")
                .filter(name -> variable(environment, name).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("Classroom 50 requires the values of " + String.join(", ", missing)
                    + ", which are not set; run this command in its autograder, or set these environment variables");
        }
        String commit = environment.get("COMMIT_URL");
        String tag = environment.get("SUBMISSION_TAG");
        String release = commit.replaceFirst("/commit/[^/]*$", "") + "/releases/tag/"
                + URLEncoder.encode(tag, StandardCharsets.UTF_8);
        Matcher time = TIME_IN_TAG.matcher(tag);
        List<Test> tests = report.lines().stream()
                .filter(line -> !line.step().equals(StudentReport.RULES))
                .map(line -> new Test(
                        line.title(),
                        line.hasPassed(),
                        line.test().earned(),
                        line.test().points() + line.test().bonus(),
                        line.output()))
                .toList();
        return Json.toIndentedText(new Classroom50Result(
                        "classroom50/result/v1",
                        environment.get("CLASSROOM"),
                        variable(environment, "ASSIGNMENT").orElse(lab),
                        "individual",
                        variable(environment, "OWNER")
                                .or(() -> variable(environment, "USERNAME"))
                                .orElse(report.submission()),
                        tag,
                        commit,
                        variable(environment, "RELEASE_URL").orElse(release),
                        variable(environment, "REVIEW_URL").orElse(commit),
                        time.matches() ? time.replaceFirst("$1:$2:$3") : now,
                        now,
                        Math.min(report.report().score(), report.outOf()),
                        report.outOf(),
                        tests))
                + "\n";
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }
}
