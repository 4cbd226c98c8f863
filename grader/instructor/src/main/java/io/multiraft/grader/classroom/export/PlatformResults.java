// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.export.StudentReport.Line;
import io.multiraft.grader.classroom.table.Csv;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The result of one submission in the formats of learning platforms. */
final class PlatformResults {
    private static final List<String> CSV_HEADER =
            List.of("submission", "step", "test", "title", "points", "earned", "status", "property", "message");
    private static final Pattern TIME_IN_TAG =
            Pattern.compile("submit/(\\d{4}-\\d\\d-\\d\\dT\\d\\d)-(\\d\\d)-(\\d\\dZ).*");

    private PlatformResults() {}

    /** Gradescope's {@code results.json}. It leaves out an {@code output} that would be empty. */
    static String gradescope(StudentReport report) {
        ObjectNode result = JsonNodeFactory.instance.objectNode().put("score", report.score());
        putOutput(result, String.join("\n", report.report().notes()));
        result.put("output_format", "text").put("test_output_format", "text");
        for (Line line : report.lines()) {
            ObjectNode test = result.withArrayProperty("tests")
                    .addObject()
                    .put("score", line.earned())
                    .put("max_score", line.test().points())
                    .put("status", line.hasPassed() ? "passed" : "failed")
                    .put("name", line.title())
                    .put("number", line.number());
            putOutput(test, line.output());
            test.putArray("tags").add(line.step());
            test.put("visibility", "visible");
        }
        return text(result);
    }

    private static void putOutput(ObjectNode target, String output) {
        if (!output.isEmpty()) {
            target.put("output", output);
        }
    }

    /** The file of PrairieLearn's external graders. Its score is a share from 0 to 1. An attempt that is not gradable does not count there. */
    static String prairieLearn(StudentReport report) {
        ObjectNode result = JsonNodeFactory.instance.objectNode().put("gradable", report.gradable());
        if (!report.gradable()) {
            result.put("message", Text.english("feedback.not-graded"));
            result.putArray("format_errors")
                    .add(report.lines().get(0).test().failure().message());
            return text(result);
        }
        boolean isOnlyBonus = report.report().max() == 0 && report.outOf() > 0;
        String key = isOnlyBonus ? "feedback.bonus-points" : "feedback.points";
        result.put("score", Math.min(1, report.score().doubleValue() / Math.max(1, report.outOf())));
        result.put("message", Text.english(key, report.score().toPlainString(), report.outOf()));
        ArrayNode tests = result.putArray("tests");
        for (Line line : report.lines()) {
            tests.addObject()
                    .put("name", line.step() + " " + line.test().name())
                    .put("description", line.test().title())
                    .put("points", line.earned())
                    .put("max_points", line.test().points())
                    .put("message", line.test().status().label())
                    .put("output", line.output());
        }
        return text(result);
    }

    /**
     * The file of Classroom 50, the successor of GitHub Classroom. The platform describes the submission in environment variables.
     * Without them, there is no valid result. All scores are whole numbers, and none may be above its maximum.
     */
    static String classroom50(StudentReport report, String lab, ExportFormat.Context context) {
        Map<String, String> environment = Maps.filterValues(context.environment(), value -> !value.isBlank());
        List<String> missing = Stream.of("CLASSROOM", "SUBMISSION_TAG", "COMMIT_URL")
                .filter(name -> !environment.containsKey(name))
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
        String now = context.now().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode result = JsonNodeFactory.instance
                .objectNode()
                .put("schema", "classroom50/result/v1")
                .put("classroom", environment.get("CLASSROOM"))
                .put("assignment", environment.getOrDefault("ASSIGNMENT", lab))
                .put("assignment_type", "individual")
                .put(
                        "owner",
                        environment.getOrDefault("OWNER", environment.getOrDefault("USERNAME", report.submission())))
                .put("submission", tag)
                .put("commit", commit)
                .put("release", environment.getOrDefault("RELEASE_URL", release))
                .put("review", environment.getOrDefault("REVIEW_URL", commit))
                .put("datetime", time.matches() ? time.replaceFirst("$1:$2:$3") : now)
                .put("graded_at", now)
                .put("score", Math.min(report.report().score(), report.outOf()))
                .put("max-score", report.outOf());
        ArrayNode tests = result.putArray("tests");
        for (Line line : Iterables.filter(report.lines(), each -> !each.step().equals(StudentReport.RULES))) {
            tests.addObject()
                    .put("test-name", line.title())
                    .put("passed", line.hasPassed())
                    .put("score", line.test().earned())
                    .put("max-score", line.test().points() + line.test().bonus())
                    .put("output", line.output()); // the platform does not define this field, but preserves it
        }
        return text(result);
    }

    private static String text(ObjectNode result) {
        return Json.toIndentedText(result) + "\n";
    }

    /** A CSV file with a line for each test. */
    static String csv(StudentReport report) {
        List<List<String>> lines = new ArrayList<>(List.of(CSV_HEADER));
        for (Line line : report.lines()) {
            GradeReport.Test test = line.test();
            Optional<GradeReport.Failure> failure = Optional.ofNullable(test.failure());
            lines.add(List.of(
                    report.submission(),
                    line.step(),
                    test.name(),
                    test.title(),
                    Long.toString(test.points()),
                    line.earned().toPlainString(),
                    test.status().label(),
                    failure.map(GradeReport.Failure::property).map(Enum::name).orElse(""),
                    failure.map(GradeReport.Failure::message).orElse("")));
        }
        return Csv.file(lines);
    }
}
