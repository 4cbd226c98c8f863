// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.TestNames;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.GraderVersion;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.Selection;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tests of a lab that the original code has passed. A repair must pass the same runs. So a hunt can always end,
 * even if the original has a bug of its own. A stored hunt may have only the {@code runs}; the other components are null then.
 *
 * @param runs by the name of the test, how many of its runs have passed with the seed that students use
 * @param referenceLayers see {@link io.multiraft.grader.run.HuntLayers}
 * @param grader the {@link GraderVersion} that has measured this
 * @param original a hash of the original code, without its comments and layout
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Baseline(
        SortedMap<String, Integer> runs,
        SortedMap<String, List<Layer>> referenceLayers,
        String grader,
        String original) {
    /** A meeting is short, so a test gets at most so many runs. */
    private static final int MODEL_BASED_RUNS = 50;

    private static final int RANDOMIZED_RUNS = 10;

    /** Refuses the content of a damaged file. */
    public Baseline {
        Objects.requireNonNull(runs, "runs");
    }

    /**
     * Runs the tests of the lab of {@code step} on the original, exactly as the hunt runs them. Earlier gradings do not
     * count, because they may have had other seeds or layers. Optional steps take part if the course or the hunt needs
     * them.
     *
     * @param original the folder that contains {@code code}, or {@code mine}
     */
    public static Baseline measure(
            Path home,
            LabStep step,
            String original,
            SortedMap<String, byte[]> code,
            Optional<Sandbox> isolation,
            GradingProgress progress) {
        TestCatalogue catalogue = new TestCatalogue(home);
        Map<String, TestCase> tests = new LinkedHashMap<>();
        for (TestCase test : catalogue.all()) {
            boolean isNeeded = !test.optional()
                    || step.optional()
                    || catalogue.course().assignmentOf(test.step()).isPresent();
            if (test.lab().equals(step.lab()) && !test.hidden() && isNeeded) {
                tests.put(test.name(), shortened(test));
            }
        }
        GradingRequest request = GradingRequest.of(
                home, Purpose.HUNT, ImplementationChoice.all(original), Selection.of(List.copyOf(tests.values())));
        Grading.Result graded =
                Grading.execute(request.runWith(isolation, isolation.isPresent() ? 1 : request.jobs()), progress);
        SortedMap<String, Integer> runs = new TreeMap<>();
        SortedMap<String, List<Layer>> layers = new TreeMap<>();
        for (GradeReport.Test result : graded.report().allTests().toList()) {
            TestCase test = tests.get(result.name());
            if (result.status() == GradeReport.Status.PASSED) {
                runs.put(test.name(), test.runs());
                layers.computeIfAbsent(
                        test.step(), any -> graded.referenceLayers().get(test.name()));
            }
        }
        return new Baseline(runs, layers, GraderVersion.current().forStudents(), hashOf(code));
    }

    private static String hashOf(SortedMap<String, byte[]> code) {
        Hasher hasher = Hashing.sha256().newHasher();
        for (byte[] file : code.values()) {
            for (JavaTokens.Token token : JavaTokens.of(TextFile.decode(file).text())) {
                if (!token.isComment()) {
                    hasher.putInt(token.text().length()).putUnencodedChars(token.text());
                }
            }
        }
        return hasher.hash().toString();
    }

    /** Whether {@code code} is the original, apart from its comments and layout. */
    public boolean wasMeasuredOn(SortedMap<String, byte[]> code) {
        return hashOf(code).equals(original);
    }

    /** Whether this grader has measured it. Another one may have stricter tests, or other runs for the same seed. */
    public boolean fitsThisGrader() {
        return GraderVersion.current().forStudents().equals(grader);
    }

    private static TestCase shortened(TestCase test) {
        if (!test.hasRandomRuns()) {
            return test;
        }
        return test.limitedTo(test.kind() == TestKind.RANDOMIZED ? RANDOMIZED_RUNS : MODEL_BASED_RUNS);
    }

    /** Those of {@code tests} that the original has passed, each with the runs that it has passed. */
    public List<TestCase> among(List<TestCase> tests) {
        Map<String, Integer> byCurrentName = new HashMap<>(runs);
        runs.forEach((name, count) -> byCurrentName.putIfAbsent(TestNames.current(name), count));
        return tests.stream()
                .filter(test -> byCurrentName.containsKey(test.name()))
                .map(test -> test.limitedTo(byCurrentName.get(test.name())))
                .toList();
    }
}
