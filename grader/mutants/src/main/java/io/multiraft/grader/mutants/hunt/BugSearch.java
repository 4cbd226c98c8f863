// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.hunt;

import com.google.common.base.Stopwatch;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.Rule;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.mutants.hunt.SourceFile.Change;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.StorySize;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.run.QuickRuns;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Tries changes of a student's code until one is a good bug: a test fails with a short story about a rule of the step. */
public final class BugSearch implements AutoCloseable {
    /** The multiples of this fraction are spread evenly between 0 and 1, so nearby seeds begin at distant changes. */
    private static final double GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

    /** A less suitable change waits for this share of the suitable ones. */
    private static final double DELAY = 0.2;

    private static final int QUICK_RUNS = 8;
    private static final int THOROUGH_RUNS = 50;
    private static final int RANDOMIZED_RUNS = 1;
    private static final int MAX_RULES = 3;

    /** So many tests run before their failures are judged. It is fixed, so that the bug does not depend on the computer. */
    private static final int BATCH = 4;

    /** A change that must fail a test of at most the kind {@code lastKind}. Later kinds are slower, and less clear. */
    private record Candidate(Change change, double position, TestKind lastKind) {}

    private final PlantedBug.Request request;
    private final LabStep step;
    private final SortedMap<String, byte[]> code;
    private final StepCode stepCode;

    private final List<TestCase> tests;
    private final List<TestCase> earlierTests;
    private final QuickRuns runs;
    private final Stopwatch time;

    /** Changes that cause a crash or an unclear failure. They are not tried again with more tests. */
    private final Set<Change> rejected = new HashSet<>();

    /** Prepares the search in the repository {@code submission}, with the tests and the skeleton of {@code home}. */
    public BugSearch(Path home, Path submission, PlantedBug.Request request) {
        this.request = request;
        step = LabStep.named(request.step());
        List<TestCase> all = new TestCatalogue(home)
                .all().stream().filter(test -> !test.hidden()).toList();
        tests = all.stream().filter(test -> test.step().equals(step.name())).toList();
        List<String> earlier = LabStep.namesOf(step.ownPrerequisites());
        earlierTests = all.stream()
                .filter(test -> earlier.contains(test.step()) && test.kind() != TestKind.RANDOMIZED)
                .toList();
        runs = new QuickRuns(
                home,
                submission,
                tests.get(0),
                Optional.ofNullable(request.sandbox()).map(Sandbox::create));
        code = HuntFolder.codeIn(submission);
        stepCode = new StepCode(step, code, Skeleton.allFiles(home));

        time = Stopwatch.createStarted();
    }

    /** Searches for {@code ./lab class hunt}. The arguments name the submission, the request's file and the bug's file. */
    public static void main(String[] args) {
        ProcessHandle.current().parent().ifPresent(parent -> {
            CompletableFuture<?> unused = parent.onExit().thenRun(() -> System.exit(ExitCode.INTERNAL_ERROR));
        });
        PlantedBug.Request request = Json.read(Path.of(args[1]), PlantedBug.Request.class);
        try (BugSearch search = new BugSearch(LabHome.path(), Path.of(args[0]).toAbsolutePath(), request)) {
            search.find().ifPresent(bug -> Json.write(Path.of(args[2]), bug));
        }
        System.exit(ExitCode.OK);
    }

    /** The bug for the request; empty if there is no good one, or if the time {@link #isOver}. */
    public Optional<PlantedBug> find() {
        List<Candidate> candidates = new ArrayList<>();
        double start = Math.floorMod(request.seed(), 1L << 32) * GOLDEN_RATIO;
        for (Change change :
                Iterables.filter(stepCode.changes(), each -> !request.excluded().contains(each.place()))) {
            double position = position(change, start);
            if (tests.get(0).kind().compareTo(TestKind.SCENARIO) < 0) {
                candidates.add(new Candidate(change, position, TestKind.MODEL_BASED));
            }
            candidates.add(new Candidate(change, position + 1, TestKind.SCENARIO));
        }
        // a method whose changes were useless, for example because it only saves time, has to wait
        Multiset<String> useless = HashMultiset.create();
        Optional<PlantedBug> bug = Optional.empty();
        while (bug.isEmpty() && !candidates.isEmpty() && !isOver()) {
            Candidate next = Collections.min(
                    candidates,
                    Comparator.comparing(each -> each.position()
                            + DELAY * Math.min(3, useless.count(each.change().method()))));
            candidates.remove(next);
            bug = judge(next.change(), next.lastKind());
            if (rejected.contains(next.change())) {
                candidates.removeIf(each -> each.change().equals(next.change()));
            }
            useless.add(next.change().method());
        }
        return bug;
    }

    /** Whether the time of the request is used up. */
    public boolean isOver() {
        return time.elapsed().toMinutes() >= request.minutes();
    }

    /** The ids place all changes on a circle, around which the search goes from {@code start}. */
    private double position(Change change, double start) {
        return (Long.parseLong(change.id().substring(0, 8), 16) / 0x1p32 + start) % 1
                + (stepCode.isLikelyOfStep(change) ? 0 : 3)
                + (request.avoided().contains(change.place()) ? DELAY : 0);
    }

    private Optional<PlantedBug> judge(Change change, TestKind lastKind) {
        String lab = StepCode.labOf(change.file().path());
        try (TemporaryFolder copy = new TemporaryFolder("lab-hunt")) {
            FileAccess.writeAll(copy.path(), Maps.filterKeys(code, path -> path.startsWith(lab)));
            FileAccess.write(copy.path().resolve(change.file().path()), change.content());
            // where the skeleton does not tell, code belongs to the step if the earlier steps do not depend on it
            boolean isOfStep = stepCode.isInMethodOfStep(change) && lab.equals(step.lab());
            return runs.compile(SourceTree.ofStudent(copy.path(), Layer.firstOf(lab)))
                    .flatMap(layers -> goodFailure(change, layers, lastKind)
                            .filter(any -> isOfStep
                                    || earlierTests.parallelStream()
                                            .allMatch(test -> failure(test, layers, QUICK_RUNS)
                                                    .isEmpty())))
                    .map(test -> new PlantedBug(
                            step.name(),
                            change.place(),
                            change.file().path(),
                            change.line(),
                            change.method(),
                            Base64.getEncoder().encodeToString(change.content()),
                            change.diff(),
                            test,
                            rulesOf(test, change)));
        }
    }

    /**
     * The failure that a report would show first, if it is good. No test may end in an exception, which names a line.
     * A change with a bad failure is added to {@link #rejected}.
     */
    private Optional<GradeReport.Test> goodFailure(Change change, CompiledLayers layers, TestKind lastKind) {
        List<GradeReport.Test> failed = new ArrayList<>();
        for (TestKind kind : TestKind.values()) {
            for (List<TestCase> batch :
                    Iterables.partition(Iterables.filter(tests, test -> test.kind() == kind), BATCH)) {
                if (isOver() || (failed.isEmpty() && kind.compareTo(lastKind) > 0)) {
                    return Optional.empty();
                }
                failed.addAll(batch.parallelStream()
                        .flatMap(test ->
                                failure(test, layers, lastKind == TestKind.SCENARIO ? THOROUGH_RUNS : QUICK_RUNS)
                                        .stream())
                        .toList());
                if (failed.stream().anyMatch(BugSearch::hasCrashed)
                        || !PrimaryFailure.among(failed).stream().allMatch(this::isGood)) {
                    rejected.add(change);
                    return Optional.empty();
                }
            }
        }
        // otherwise the step would count as complete with the bug
        boolean costsPoints = failed.stream().anyMatch(test -> test.points() > 0)
                || tests.stream().allMatch(test -> test.points() == 0);
        return PrimaryFailure.among(failed).filter(first -> costsPoints);
    }

    private static boolean hasCrashed(GradeReport.Test test) {
        return test.status() != GradeReport.Status.FAILED || test.failure().property() == Property.CRASH;
    }

    private Optional<GradeReport.Test> failure(TestCase test, CompiledLayers layers, int modelBasedRuns) {
        long count = !test.hasRandomRuns()
                ? test.runs()
                : test.kind() == TestKind.RANDOMIZED ? RANDOMIZED_RUNS : modelBasedRuns;
        // a class is graded with another seed, and a step is passed without the tests that have no points
        boolean mayFailAnyway = test.points() == 0 || test.hasRandomRuns();
        return runs.failure(test, count, layers)
                .filter(any -> !mayFailAnyway
                        || runs.failure(test, count, runs.original()).isEmpty());
    }

    private boolean isGood(GradeReport.Test test) {
        List<String> rules = rulesOf(test);
        // these failures only say that nothing happened, or too much; but a model also says which request was too much
        boolean isVague = test.failure().property() == Property.LIVENESS
                || (test.failure().property() == Property.RPC_BUDGET && test.kind() != TestKind.MODEL_BASED);
        return !isVague
                && StorySize.of(test.failure()).isShort()
                && !rules.isEmpty()
                && rules.size() <= MAX_RULES
                && rules.stream().allMatch(rule -> step.rules().containsKey(rule) && new Rule(rule).isExplained());
    }

    /** Of several rules, prefers those for which a hint names the changed method. */
    private List<String> rulesOf(GradeReport.Test failed, Change change) {
        List<String> fitting = rulesOf(failed).stream()
                .filter(Hints.rulesByMethod(step).get(change.method())::contains)
                .toList();
        return fitting.isEmpty() ? rulesOf(failed) : fitting;
    }

    /** The rules on which the finding, its hint and the test agree. */
    private List<String> rulesOf(GradeReport.Test failed) {
        TestCase test = Iterables.find(tests, each -> each.name().equals(failed.name()));
        return Stream.of(
                        failed.failure().rules(),
                        Hints.forFinding(failed.failure().finding(), step.name(), test.name())
                                .cites(),
                        test.rules())
                .filter(rules -> !rules.isEmpty())
                .reduce((some, others) -> some.stream().filter(others::contains).toList())
                .orElse(List.of());
    }

    @Override
    public void close() {
        runs.close();
    }
}
