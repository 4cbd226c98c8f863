// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Splitter;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.report.TestTitles;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.GradingSession;
import io.multiraft.grader.text.Text;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * A graded test.
 *
 * @param name name of the test method
 * @param className class that declares the test method
 * @param trialClass class of the test method's parameter
 * @param runs number of runs without the option {@code --schedules}
 * @param hasRandomRuns whether each run is random, see {@link Graded#hasRandomRuns}
 * @param requiredCoverage what the runs of a randomized test must reach on average, so that the result is conclusive
 * @param order position of the test, or else of its class, among those of the same {@link #kind}
 * @param scenarioClasses see {@link TestMethod}
 */
public record TestCase(
        String lab,
        String step,
        String name,
        String title,
        String className,
        String trialClass,
        int points,
        int runs,
        boolean hasRandomRuns,
        List<CoverageRequirement> requiredCoverage,
        int order,
        String scenarioClasses) {

    /** The coverage counter {@code counter} must be at least {@code minAverage} per run on average. */
    public record CoverageRequirement(String counter, double minAverage) {

        static CoverageRequirement parse(String text) {
            String[] parts = text.split(">=", 2);
            return new CoverageRequirement(parts[0], Double.parseDouble(parts[1]));
        }
    }

    /** With fewer runs, the average is not meaningful. */
    private static final long MIN_RUNS_TO_JUDGE_COVERAGE = 20;

    /** A requirement is checked only if it demands at least this many occurrences; fewer can be missing by chance. */
    private static final long MIN_OCCURRENCES_TO_JUDGE = 20;

    /** Explains why the coverage of {@code runs} runs is too low for a conclusive result; empty if it is sufficient. */
    public Optional<Text> missingCoverage(Map<String, Long> coverage, long runs) {
        if (runs < MIN_RUNS_TO_JUDGE_COVERAGE) {
            return Optional.empty();
        }
        for (CoverageRequirement requirement : requiredCoverage) {
            double average = coverage.getOrDefault(requirement.counter(), 0L) / (double) runs;
            if (average < requirement.minAverage() && runs * requirement.minAverage() >= MIN_OCCURRENCES_TO_JUDGE) {
                return Optional.of(Text.of(
                        "run.low-coverage",
                        requirement.counter(),
                        String.format(Locale.ROOT, "%.2f", average),
                        runs,
                        String.format(Locale.ROOT, "%.2f", requirement.minAverage())));
            }
        }
        return Optional.empty();
    }

    /** The seed of the first run of this test in a grading with the default seed. */
    public long firstSeed() {
        return GradingSession.seedOf(1, name, 0);
    }

    /** The title in the reader's language. */
    public String shownTitle() {
        return TestTitles.of(name, title).shown();
    }

    /** The rules of the handouts that the test is about; none for a test of the whole system. */
    public List<String> rules() {
        Class<?> type = ReflectionSupport.tryToLoadClass(className).toOptional().orElseThrow();
        Method test = ReflectionSupport.findMethod(type, name, trialClass).orElseThrow();
        return Splitter.on(' ')
                .omitEmptyStrings()
                .splitToList(test.getAnnotation(Graded.class).rules());
    }

    /** The test method. */
    public TestMethod method() {
        return new TestMethod(className, name, trialClass, scenarioClasses);
    }

    /**
     * Divides {@code total} runs among the tests with random runs, in proportion to their default numbers. Each gets at
     * least one. Other tests stay as they are, and so do all tests if {@code total} is 0.
     */
    public static List<TestCase> withRandomRuns(List<TestCase> tests, long total) {
        long defaultTotal = tests.stream()
                .filter(TestCase::hasRandomRuns)
                .mapToLong(TestCase::runs)
                .sum();
        return tests.stream()
                .map(test -> test.hasRandomRuns() && total > 0
                        ? test.with(
                                test.points,
                                Math.toIntExact(Math.max(1, Math.round((double) total * test.runs / defaultTotal))))
                        : test)
                .toList();
    }

    /** The same test with at most so many runs. */
    public TestCase limitedTo(int maxRuns) {
        return with(points, Math.min(runs, maxRuns));
    }

    /** The same test with other points and another number of runs. */
    TestCase with(int points, int runs) {
        return new TestCase(
                lab,
                step,
                name,
                title,
                className,
                trialClass,
                points,
                runs,
                hasRandomRuns,
                requiredCoverage,
                order,
                scenarioClasses);
    }

    /** The layers that the test runs on. */
    List<Layer> layers() {
        return LabDescription.named(lab).layers();
    }

    /** Whether this test is kept from students. */
    public boolean hidden() {
        return method().hidden();
    }

    /**
     * Whether the test is run only as part of the check of a task. The tests with points demand the same, but need later
     * tasks.
     */
    public boolean isOnlyInCheck() {
        return !isScenario() && !hidden() && className.endsWith("TaskRuleTests") && LabTask.isCheck(name);
    }

    /** Whether the test is one of a student's own {@link Scenarios}. */
    public boolean isScenario() {
        return !scenarioClasses.isEmpty();
    }

    /** Whether the test usually does not count: it is a scenario, or belongs to an optional step. */
    public boolean optional() {
        return isScenario() || LabStep.find(step).filter(LabStep::optional).isPresent();
    }

    /** Section of the handout about the test's step. */
    public String handoutSection() {
        return LabStep.named(step).handout();
    }

    /** The kind of the test, which follows from the name of its class and {@link #hasRandomRuns}. */
    public TestKind kind() {
        if (className.endsWith("TaskTests") || isOnlyInCheck()) {
            return TestKind.TASK;
        }
        if (className.contains("ModelBased")) {
            return TestKind.MODEL_BASED;
        }
        if (hasRandomRuns) {
            return TestKind.RANDOMIZED;
        }
        return className.contains("Paper") ? TestKind.SINGLE_RULE : TestKind.SCENARIO;
    }

    static TestCase ofScenario(Method method, String classes) {
        return of(method, classes).with(0, method.getAnnotation(Graded.class).runs());
    }

    static TestCase of(Method method) {
        return of(method, "");
    }

    private static TestCase of(Method method, String scenarioClasses) {
        Graded graded = method.getAnnotation(Graded.class);
        String lab = LabStep.find(graded.step())
                .map(LabStep::lab)
                .orElse("lab" + graded.step().charAt(0));
        String defaultTitle = graded.title().isEmpty() && scenarioClasses.isEmpty()
                ? Text.english(lab + ".test." + method.getName())
                : method.getName();
        return new TestCase(
                lab,
                graded.step(),
                method.getName(),
                graded.title().isEmpty() ? defaultTitle : graded.title(),
                method.getDeclaringClass().getName(),
                method.getParameterTypes()[0].getName(),
                graded.points(),
                graded.runs(),
                graded.hasRandomRuns(),
                List.of(graded.requiredCoverage()).stream()
                        .map(CoverageRequirement::parse)
                        .toList(),
                Optional.ofNullable(method.getAnnotation(Order.class))
                        .or(() -> Optional.ofNullable(method.getDeclaringClass().getAnnotation(Order.class)))
                        .map(Order::value)
                        .orElse(Order.DEFAULT),
                scenarioClasses);
    }
}
