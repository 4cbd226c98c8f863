// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.hunt.Baseline;
import io.multiraft.grader.hunt.Divergence;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.search.SourceFile.Edit;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.StorySize;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.run.QuickRuns;
import io.multiraft.grader.run.QuickRuns.Failure;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Decides whether one change of a student's code makes a good bug for a hunt. All of this must hold:
 *
 * <ol>
 *   <li>The step loses points, no test ends in an exception, and no earlier step fails.
 *   <li>The first failure of the report is easy to read: it has few events, and says more than that nothing has happened.
 *   <li>The failures that are easy to read agree on the rule that is broken.
 *   <li>In the run of one of them, the changed line runs, and the run then differs from that of the original code.
 *   <li>No test shows that another rule, which the finding also allows, is broken instead.
 * </ol>
 */
final class BugTrial {
    private static final int RANDOMIZED_RUNS = 1;

    /** So many tests run before their failures are judged. It is fixed, so that the bug does not depend on the computer. */
    private static final int BATCH = 4;

    /** So many failures are repeated at most, to find a run in which the change makes a difference. */
    private static final int MAX_COMPARED_RUNS = 3;

    /** How long a trial looks for the first failure. Later kinds of tests are slower, and their failures are harder to read. */
    enum Effort {
        QUICK(TestKind.MODEL_BASED, 8),
        THOROUGH(TestKind.SCENARIO, 50);

        private final TestKind lastKind;
        private final int modelBasedRuns;

        Effort(TestKind lastKind, int modelBasedRuns) {
            this.lastKind = lastKind;
            this.modelBasedRuns = modelBasedRuns;
        }

        boolean includes(TestKind kind) {
            return kind.compareTo(lastKind) <= 0;
        }
    }

    /**
     * What all trials of a search share.
     *
     * @param tests those of the {@code baseline}
     */
    record Context(
            LabStep step,
            StepCode code,
            Baseline baseline,
            List<TestCase> tests,
            QuickRuns runs,
            BooleanSupplier isOver) {
        List<TestCase> testsOfStep() {
            return tests.stream()
                    .filter(test -> test.step().equals(step.name()))
                    .toList();
        }
    }

    private final Context context;
    private final Edit change;
    private final CompiledLayers layers;
    private final List<Failure> failures = new ArrayList<>();

    /** {@code layers} contain the change. */
    BugTrial(Context context, Edit change, CompiledLayers layers) {
        this.context = context;
        this.change = change;
        this.layers = layers;
    }

    /** Whether a test has failed. More effort then makes no better bug of the change. */
    boolean hasFailure() {
        return !failures.isEmpty();
    }

    /** The change as a bug, if it is a good one. */
    Optional<PlantedBug> run(Effort effort) {
        if (!failsInAReadableWay(effort)) {
            return Optional.empty();
        }
        Optional<PlantedBug> best = Optional.empty();
        for (Failure failure : Iterables.limit(failuresAboutOneRule(), MAX_COMPARED_RUNS)) {
            Optional<Divergence> divergence = divergenceIn(failure);
            if (divergence.isPresent() && divergence.get().showsInTrace()) {
                return bugWith(failure, divergence.get());
            } else if (divergence.isPresent() && best.isEmpty()) {
                best = bugWith(failure, divergence.get());
            }
        }
        return best;
    }

    /** The readable failures that name one of the primary failure's rules, the primary one first; none if they disagree. */
    private List<Failure> failuresAboutOneRule() {
        Failure primary = primaryFailure();
        Finding finding = primary.outcome().finding();
        Optional<BrokenRule> certain = ruleOf(primary);
        List<String> possible = certain.isPresent()
                ? List.of(certain.get().rule().id())
                : BrokenRule.possibleFor(finding, context.step());
        List<Failure> agreeing = new ArrayList<>();
        Set<Rule> named = new HashSet<>();
        for (Failure failure : failures) {
            Rule rule = ruleOf(failure).map(BrokenRule::rule).orElse(null);
            if (rule != null && isEasyToRead(failure) && (possible.isEmpty() || possible.contains(rule.id()))) {
                agreeing.add(failure.equals(primary) ? 0 : agreeing.size(), failure);
                named.add(rule);
            }
        }
        return named.size() == 1 || finding.rules().isEmpty() ? agreeing : List.of();
    }

    /** Where the run of {@code failure} leaves that of the original code; empty if the change does not cause that. */
    private Optional<Divergence> divergenceIn(Failure failure) {
        QuickRuns.Recording changed = context.runs().record(failure, layers, ShownSource.STUDENT);
        // isolated code is not recorded; but it cannot behave differently in this run unless the change has run
        if (changed.code().isPresent() && !hasRunIn(changed.code().get())) {
            return Optional.empty();
        }
        QuickRuns.Recording original =
                context.runs().record(failure, context.runs().original(), ShownSource.NONE);
        boolean isCutOff = failure.outcome().lastRun().orElseThrow().endedByEvent();
        return Divergence.between(original.trace(), changed.trace(), isCutOff);
    }

    private Optional<PlantedBug> bugWith(Failure failure, Divergence divergence) {
        BrokenRule broken = ruleOf(failure).orElseThrow();
        if (breaksAnotherCandidateRule(broken)) {
            return Optional.empty();
        }
        return Optional.of(new PlantedBug(
                context.step().name(),
                change.place(),
                change.file().path(),
                change.line(),
                change.method(),
                Base64.getEncoder().encodeToString(change.content()),
                change.diff(),
                failure.result(),
                failure.equals(primaryFailure()) ? null : primaryFailure().result(),
                List.of(broken.inViewOf(divergence).id()),
                divergence,
                context.baseline()));
    }

    /** Runs the tests of the step. None may end in an exception, because that names a line. */
    private boolean failsInAReadableWay(Effort effort) {
        ListMultimap<TestKind, TestCase> byKind = Multimaps.index(context.testsOfStep(), TestCase::kind);
        for (TestKind kind : TestKind.values()) {
            if (kind == TestKind.RANDOMIZED
                    && hasFailure()
                    && failuresAboutOneRule().isEmpty()) {
                return false; // these tests are slow, and their failures are never short
            }
            for (List<TestCase> batch : Lists.partition(byKind.get(kind), BATCH)) {
                if (context.isOver().getAsBoolean() || (!hasFailure() && !effort.includes(kind))) {
                    return false;
                }
                boolean hadFailure = hasFailure();
                failures.addAll(batch.parallelStream()
                        .flatMap(test -> failure(test, effort).stream())
                        .toList());
                if (hasFailure()
                        && (failures.stream().anyMatch(BugTrial::hasCrashed) || !isEasyToRead(primaryFailure()))) {
                    return false;
                }
                if (hasFailure() && !hadFailure && belongsToEarlierStep()) {
                    return false;
                }
            }
        }
        // otherwise the step would count as complete with the bug
        boolean costsPoints =
                failures.stream().anyMatch(failure -> failure.test().points() > 0)
                        || context.testsOfStep().stream().allMatch(test -> test.points() == 0);
        return hasFailure() && costsPoints;
    }

    private Optional<Failure> failure(TestCase test, Effort effort) {
        int randomRuns = test.kind() == TestKind.RANDOMIZED ? RANDOMIZED_RUNS : effort.modelBasedRuns;
        return context.runs().failure(test, test.hasRandomRuns() ? randomRuns : test.runs(), layers);
    }

    /** The failure that a report would show first. */
    private Failure primaryFailure() {
        List<GradeReport.Test> results = Lists.transform(failures, Failure::result);
        return failures.get(results.indexOf(PrimaryFailure.among(results).orElseThrow()));
    }

    private static boolean hasCrashed(Failure failure) {
        return !(failure.outcome() instanceof RunOutcome.FailedInRun)
                || failure.outcome().property() == Property.CRASH;
    }

    private boolean isEasyToRead(Failure failure) {
        List<String> rules = failure.outcome().finding().rules();
        long rulesOfStep =
                rules.stream().filter(context.step().rules()::contains).count();
        TestKind kind = failure.test().kind();
        // such a failure only says that nothing happened, or too much; but a model knows which request it is about
        boolean namesOnlyASymptom = switch (failure.outcome().property()) {
            case LIVENESS -> rulesOfStep != 1 || (kind != TestKind.MODEL_BASED && kind != TestKind.TASK);
            case RPC_BUDGET -> kind != TestKind.MODEL_BASED;
            default -> false;
        };
        return !namesOnlyASymptom
                && StorySize.of(failure.result().failure()).isShort()
                && (rules.isEmpty() || rulesOfStep > 0);
    }

    private Optional<BrokenRule> ruleOf(Failure failure) {
        return BrokenRule.of(
                failure.outcome().finding(),
                context.step(),
                change.method(),
                context.code().purposeOf(change),
                failure.test().rules());
    }

    private boolean hasRunIn(CodeSummary run) {
        for (Listing.Method method : run.listing().methods()) {
            if (change.file().path().endsWith(method.path()) && method.source().containsKey(change.line())) {
                return true;
            }
        }
        return false;
    }

    /** Where the skeleton does not tell, code belongs to an earlier step if the tests of that step depend on it. */
    private boolean belongsToEarlierStep() {
        LabStep step = context.step();
        if (context.code().isInMethodOfStep(change)
                && StepCode.labOf(change.file().path()).equals(step.lab())) {
            return false;
        }
        List<String> earlier = LabStep.namesOf(step.ownPrerequisites());
        return context.tests().parallelStream()
                .filter(test -> earlier.contains(test.step()) && test.kind() != TestKind.RANDOMIZED)
                .anyMatch(test -> failure(test, Effort.QUICK).isPresent());
    }

    private boolean breaksAnotherCandidateRule(BrokenRule broken) {
        return context.tests().parallelStream()
                .filter(test -> checksAnotherCandidateRule(test, broken))
                .flatMap(test -> failure(test, Effort.QUICK).stream())
                .anyMatch(failure -> broken.isContradictedBy(failure.outcome().finding()));
    }

    /** A model-based test covers many rules, so its failure would not speak for any one of them. */
    private static boolean checksAnotherCandidateRule(TestCase test, BrokenRule broken) {
        return !test.hasRandomRuns() && !Collections.disjoint(test.rules(), broken.alternatives());
    }
}
