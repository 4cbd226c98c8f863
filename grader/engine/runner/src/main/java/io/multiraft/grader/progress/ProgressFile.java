// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Maps;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.GraderVersion;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TaskProgress;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The file {@code .lab/progress.json}: the last result of each test of the student's own code, the current step, the
 * last failure, and the last hint.
 */
public final class ProgressFile {
    private static final String OWN_CODE = "mine";

    /**
     * The last result of a test.
     *
     * @param hint the id of its hint
     * @param rules the rules that the code has broken
     * @param sources a hash of the code that was tested
     * @param grader the {@link GraderVersion}; null if the stored result lacks it
     * @param passedWithOtherGrader whether this code does not pass now, but has passed with another version of the grader
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record StoredResult(
            Status status,
            long points,
            Property property,
            String message,
            String hint,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> rules,
            String sources,
            String grader,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean passedWithOtherGrader) {
        StoredResult {
            Objects.requireNonNull(status, "status");
            Objects.requireNonNull(sources, "sources");
            rules = Objects.requireNonNullElse(rules, List.of());
        }

        boolean hasOtherGrader() {
            return !GraderVersion.current().forStudents().equals(grader);
        }
    }

    /** How many levels of a hint the student has already seen. */
    record SeenHint(String hint, int levels) {}

    /** All fields but {@code results} are null as long as there is nothing to store. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Content(String currentStep, Map<String, StoredResult> results, LastFailure failure, SeenHint seenHint) {
        static final Content EMPTY = new Content(null, Map.of(), null, null);

        Content {
            results.values().forEach(Objects::requireNonNull);
        }
    }

    private final Path home;
    private final Path file;
    private final Course course;
    private final Map<String, String> sourceHashByLab;
    private Content content;

    /** Reads the file of the repository {@code home}, and computes the hashes of the student's present code. */
    public ProgressFile(Path home) {
        this.home = home;
        this.file = home.resolve(".lab/progress.json");
        this.course = Course.of(home);
        this.content = read(file);
        this.sourceHashByLab = LabDescription.ALL.stream()
                .map(LabDescription::name)
                .collect(Collectors.toMap(lab -> lab, lab -> sourceHash(home, lab)));
    }

    private static Content read(Path file) {
        try {
            return Json.read(file, Content.class);
        } catch (UncheckedIOException e) {
            return Content.EMPTY; // the file is missing, damaged or of another version; the next grading replaces it
        }
    }

    /** A hash of the student's code that the tests of {@code lab} use; empty if it cannot be read. */
    public static String sourceHash(Path home, String lab) {
        try {
            return LabDescription.named(lab).layers().stream()
                    .map(layer -> SourceTree.ofStudent(home, layer))
                    .distinct()
                    .map(SourceTree::hash)
                    .collect(Collectors.joining("-"));
        } catch (ImplementationException e) {
            return "";
        }
    }

    /**
     * Stores the result of each test of a grading that began after this object was created. Results of code that the
     * student has not written are ignored.
     */
    public void recordResults(GradeReport report) {
        content = read(file); // other commands may have changed it since the grading began
        Map<String, StoredResult> results = new TreeMap<>(content.results());
        String currentStep = content.currentStep();
        List<GradeReport.Step> graded = new ArrayList<>();
        for (GradeReport.Lab lab : report.labs()) {
            if (isOwnCode(lab)) {
                lab.steps().forEach(step -> forgetEarlierChecks(step, sourceHashByLab.get(lab.lab()), results));
                lab.steps().forEach(step -> step.tests().forEach(test -> results.put(test.name(), stored(test, lab))));
                graded.addAll(lab.steps());
                currentStep = reachedStep(lab.steps()).orElse(currentStep);
            }
        }
        if (!course.goesLabByLab()) {
            List<String> order = course.steps().stream().map(LabStep::name).toList();
            graded.sort(Comparator.comparing(step -> order.indexOf(step.step())));
            currentStep = reachedStep(graded).orElse(currentStep);
        }
        write(new Content(currentStep, results, content.failure(), content.seenHint()));
    }

    /** A student may run only the check of a later task. Failures of older code must then not hold the student back. */
    private static void forgetEarlierChecks(GradeReport.Step step, String sources, Map<String, StoredResult> results) {
        int done = TaskProgress.of(step.step(), step.tests()).lastPassedNumber();
        for (LabTask task : LabTask.of(step.step()).subList(0, done)) {
            for (String test : task.tests()) {
                StoredResult result = results.get(test);
                if (result != null && result.status() != Status.PASSED && !sources.equals(result.sources())) {
                    results.remove(test);
                }
            }
        }
    }

    /** The progress in the tasks of {@code step}, according to the last results. */
    public TaskProgress tasksOf(String step) {
        return new TaskProgress(step, Maps.transformValues(content.results(), StoredResult::status));
    }

    /** Stores the failure to fix first, together with the {@code implementation} that was tested. */
    public void recordFailure(GradeReport report, ImplementationChoice implementation) {
        content = read(file);
        LastFailure failure = failureAfter(report, implementation);
        write(new Content(content.currentStep(), content.results(), failure, content.seenHint()));
    }

    /** The first graded step that has not passed, or else the last one. Of the optional steps, only the warm-up counts. */
    private Optional<String> reachedStep(List<GradeReport.Step> steps) {
        return steps.stream()
                .filter(step -> LabStep.find(step.step())
                        .map(found -> course.isRequired(found.name())
                                || (found.isWarmUp() && steps.size() == 1 && step.status() != Status.NOT_STARTED))
                        .orElse(true))
                .reduce((earlier, later) -> earlier.status() == Status.PASSED ? later : earlier)
                .map(GradeReport.Step::step);
    }

    private static String hintId(GradeReport.Test test) {
        return test.failure() == null || test.failure().property() == null
                ? null
                : Hints.forFinding(test.failure().cause(), test.step(), test.name())
                        .id();
    }

    /** How many tests of {@code report} the student's code does not pass, but has passed with another version of the grader. */
    public long countPassedWithOtherGrader(GradeReport report) {
        return report.labs().stream()
                .filter(ProgressFile::isOwnCode)
                .flatMap(lab -> lab.steps().stream()
                        .flatMap(step -> step.tests().stream())
                        .filter(test -> passedWithOtherGrader(test, lab)))
                .count();
    }

    private boolean passedWithOtherGrader(GradeReport.Test test, GradeReport.Lab lab) {
        StoredResult last = content.results().get(test.name());
        return test.status() != Status.PASSED
                && last != null
                && sourceHashByLab.get(lab.lab()).equals(last.sources())
                && (last.passedWithOtherGrader() || (last.status() == Status.PASSED && last.hasOtherGrader()));
    }

    private StoredResult stored(GradeReport.Test test, GradeReport.Lab lab) {
        GradeReport.Failure failure = test.failure();
        return new StoredResult(
                test.status(),
                test.earned(),
                failure == null ? null : failure.property(),
                failure == null ? null : failure.message(),
                hintId(test),
                failure == null ? List.of() : failure.brokenRules(),
                sourceHashByLab.get(lab.lab()),
                GraderVersion.current().forStudents(),
                passedWithOtherGrader(test, lab));
    }

    /**
     * Whether the tested layers of the lab itself are the student's own. The layers of earlier labs may be the
     * reference.
     */
    private static boolean isOwnCode(GradeReport.Lab lab) {
        return LabDescription.named(lab.lab()).layers().stream()
                .filter(layer -> layer.belongsTo(lab.lab()))
                .allMatch(layer -> OWN_CODE.equals(lab.layers().get(layer.label())));
    }

    /**
     * The failure in {@code report} to fix first. If the report has none, returns the previously stored failure, or
     * null if the test of that failure was run again.
     */
    private LastFailure failureAfter(GradeReport report, ImplementationChoice implementation) {
        LastFailure previous = content.failure();
        boolean isTestedAgain =
                previous != null && report.allTests().anyMatch(test -> belongTogether(test.name(), previous.test()));
        return PrimaryFailure.of(report)
                .map(test -> new LastFailure(
                        test.step(),
                        test.name(),
                        test.title(),
                        test.failure().property(),
                        test.failure().message(),
                        hintId(test),
                        test.failure().brokenRules(),
                        Optional.ofNullable(test.failure().property())
                                .flatMap(any -> Hints.aboutBook(
                                        test.failure().finding(), LabStep.named(test.step()), test.name()))
                                .map(Hint::id)
                                .orElse(null),
                        test.seed(),
                        test.failure().schedule(),
                        test.failure().replay() != null,
                        implementation))
                .orElse(isTestedAgain ? null : previous);
    }

    /** A step that passes is graded without some tests of its checks. The first test of the check then stands for them. */
    private static boolean belongTogether(String run, String failed) {
        return run.equals(failed)
                || LabTask.checkedBy(failed)
                        .filter(task -> task.check().equals(run))
                        .isPresent();
    }

    private void write(Content newContent) {
        content = newContent;
        Json.writeDurably(file, newContent);
    }

    /** The failure to fix first; empty if there is none. */
    public Optional<LastFailure> lastFailure() {
        return Optional.ofNullable(content.failure());
    }

    /** The hint for the last run of {@code test}; empty if it has violated no property. */
    public Optional<HintText> hintFor(TestCase test) {
        return Optional.ofNullable(content.results().get(test.name()))
                .filter(result -> result.property() != null)
                .map(result -> hint(
                        result.hint(), result.rules(), /* book= */ null, result.property(), test.step(), test.name()));
    }

    /** The hint for a failure that has violated a property. */
    public HintText hintFor(LastFailure failure) {
        return hint(
                failure.hint(), failure.rules(), failure.book(), failure.property(), failure.step(), failure.test());
    }

    /** If this release has no hint with the stored {@code id}, chooses one by the property alone. */
    private HintText hint(String id, List<String> rules, String book, Property property, String step, String test) {
        Hint hint = Hints.withId(id).orElseGet(() -> Hints.forFinding(new Finding(property, Text.EMPTY), step, test));
        Optional<Hint> aboutBook = Hints.notesAboutBook(LabStep.named(step).lab())
                .filter(note -> note.id().equals(book))
                .findFirst();
        return HintText.forFailure(
                hint.about(rules),
                Purpose.of(home).namesPlaces() ? rules : List.of(),
                aboutBook,
                step,
                test,
                FailurePages.of(home).latest(test + "-").flatMap(CodeSummary::readBeside));
    }

    /** The last results of all steps of the course; {@code tests} are all graded tests. */
    public List<StepProgress> steps(Collection<TestCase> tests) {
        return course.steps().stream()
                .map(step -> progress(
                        step,
                        tests.stream()
                                .filter(test -> test.step().equals(step.name()))
                                .toList()))
                .filter(step -> step.tests() > 0) // a repository may contain only the first labs
                .toList();
    }

    /** Whether another version of the grader has made one of the results that {@link #steps} shows. */
    public boolean hasResultOfOtherGrader(Collection<TestCase> tests) {
        List<String> steps = LabStep.namesOf(course.steps());
        return tests.stream()
                .filter(test -> steps.contains(test.step()))
                .map(test -> content.results().get(test.name()))
                .anyMatch(result -> result != null && result.hasOtherGrader());
    }

    /** Whether the present code has earned all points of {@code tests}, which belong to {@code step}. */
    public boolean hasCompleted(LabStep step, List<TestCase> tests) {
        StepProgress progress = progress(step, tests);
        return !progress.outdated()
                && (progress.passed() == tests.size() || (progress.score() > 0 && progress.isComplete()));
    }

    private StepProgress progress(LabStep step, List<TestCase> tests) {
        List<StoredResult> results = tests.stream()
                .map(test -> content.results().get(test.name()))
                .filter(result -> result != null)
                .toList();
        long passed = results.stream()
                .filter(result -> result.status() == Status.PASSED)
                .count();
        List<Status> statuses = results.stream().map(StoredResult::status).toList();
        long points = tests.stream().mapToLong(TestCase::points).sum();
        long bonus = course.isBonus(step.name()) ? points : 0;
        return new StepProgress(
                step.name(),
                step.titleText().toString(),
                // the points may have changed since the results were stored
                tests.stream()
                        .filter(this::hasPassed)
                        .mapToLong(TestCase::points)
                        .sum(),
                points - bonus,
                statusOf(step, statuses, tests.size()),
                passed,
                tests.size(),
                results.stream()
                        .anyMatch(result ->
                                result.hasOtherGrader() || !result.sources().equals(sourceHashByLab.get(step.lab()))),
                !course.isRequired(step.name()),
                course.assignmentOf(step.name()).map(Assignment::name).orElse(null),
                bonus);
    }

    /** The status of a step with {@code count} tests, of which those that have been run have these {@code statuses}. */
    private Status statusOf(LabStep step, List<Status> statuses, int count) {
        Status worst = Status.worst(statuses);
        TaskProgress tasks = tasksOf(step.name());
        if (worst == Status.ERROR || (worst == Status.PASSED && statuses.size() == count)) {
            return worst;
        } else if (tasks.firstUnfinished().isPresent()) {
            return tasks.statusOf(tasks.firstUnfinished().get());
        }
        return worst == Status.PASSED || Status.isNotStarted(statuses) ? Status.NOT_STARTED : worst;
    }

    private boolean hasPassed(TestCase test) {
        StoredResult result = content.results().get(test.name());
        return result != null && result.status() == Status.PASSED;
    }

    /**
     * The step that the student is working on: the first incomplete step at or after the step that the last grading
     * reached. If there is none, returns the first incomplete step overall; empty if all steps are complete. Optional steps
     * are left out, except for the warm-up of a student who has not moved on.
     */
    public Optional<StepProgress> currentStep(Collection<TestCase> tests) {
        List<StepProgress> steps = steps(tests).stream()
                .filter(step -> !step.optional() || isWarmingUp(LabStep.named(step.step())))
                .toList();
        int start = steps.stream().map(StepProgress::step).toList().indexOf(content.currentStep());
        return steps.stream()
                .skip(Math.max(0, start))
                .filter(step -> !step.isComplete())
                .findFirst()
                .or(() -> steps.stream().filter(step -> !step.isComplete()).findFirst());
    }

    /** Whether {@code step} is the warm-up, and was graded last; before any grading, whether the code looks untouched. */
    private boolean isWarmingUp(LabStep step) {
        if (!step.isWarmUp() || content.currentStep() != null) {
            return step.isWarmUp() && step.name().equals(content.currentStep());
        }
        try {
            return SourceMethods.unwrittenMethods(home).stream()
                    .map(SourceMethods.UnwrittenMethod::step)
                    .toList()
                    .containsAll(List.of(step.name(), LabStep.REQUIRED.get(0).name()));
        } catch (ImplementationException e) {
            return false; // a grading says what is wrong with the files
        }
    }

    /**
     * Returns how many of the {@code levels} of {@code hint} to show now, and stores this number. It is one more than
     * the last time, up to {@code levels}, or 1 if the student last asked for a different hint.
     */
    public int advanceHint(String hint, int levels) {
        SeenHint seen = content.seenHint();
        int next = seen != null && seen.hint().equals(hint) ? Math.min(levels, seen.levels() + 1) : 1;
        write(new Content(content.currentStep(), content.results(), content.failure(), new SeenHint(hint, next)));
        return next;
    }
}
