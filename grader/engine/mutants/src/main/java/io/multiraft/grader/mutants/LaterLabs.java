// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.mutants.VariantReport.FalseAlarm;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Grades variants with the labs after their own, as a student builds each lab on the earlier ones. To save time, variants
 * that change different packages are graded together, as a <i>stack</i>.
 */
public final class LaterLabs {
    /** The runs of each randomized or model-based test; any other test runs once. */
    private static final int RANDOM_RUNS = 3;

    /** A compiled variant, and the packages in which it differs from the reference. */
    private record Design(PatchRepository.Entry entry, CompiledLayers classes, Set<CompiledPackage> changed) {
        boolean overlaps(Design other) {
            return !Collections.disjoint(packageNames(), other.packageNames());
        }

        @Override
        public String toString() {
            return entry.toString();
        }

        private List<String> packageNames() {
            return changed.stream().map(CompiledPackage::packageName).toList();
        }
    }

    /** A test that fails on a stack, but on none of its designs alone. */
    private record JointFailure(List<Design> stack, TestCase test) {}

    private record StackResult(
            String names,
            ListMultimap<PatchRepository.Entry, FalseAlarm> falseAlarms,
            List<JointFailure> jointFailures) {}

    private final PatchRunner runner;
    private final Set<String> searches = ConcurrentHashMap.newKeySet();
    private final Map<Design, Set<String>> warnedRules = new ConcurrentHashMap<>();

    private LaterLabs(PatchRunner runner) {
        this.runner = runner;
    }

    /**
     * Returns the tests of later labs that each of the {@code variants} fails.
     *
     * @param onProgress gets a line after each stack
     */
    public static ListMultimap<PatchRepository.Entry, FalseAlarm> evaluate(
            PatchRunner runner, List<PatchRepository.Entry> variants, Consumer<String> onProgress) {
        LaterLabs labs = new LaterLabs(runner);
        ListMultimap<PatchRepository.Entry, FalseAlarm> falseAlarms = ArrayListMultimap.create();
        runner.evaluateAll(labs.stacksOf(variants), (same, stack) -> labs.grade(stack), result -> {
            falseAlarms.putAll(result.falseAlarms());
            onProgress.accept(
                    "later labs " + (result.falseAlarms().isEmpty() ? "pass" : "fail") + " on " + result.names());
        });
        return falseAlarms;
    }

    private List<List<Design>> stacksOf(List<PatchRepository.Entry> variants) {
        List<List<Design>> stacks = new ArrayList<>();
        for (PatchRepository.Entry variant : variants) {
            if (isBelow(variant, LabDescription.ALL.getLast())) {
                compile(variant)
                        .ifPresent(design -> stackWithRoomFor(design, stacks).add(design));
            }
        }
        return stacks;
    }

    private static List<Design> stackWithRoomFor(Design design, List<List<Design>> stacks) {
        for (List<Design> stack : stacks) {
            if (stack.stream().noneMatch(design::overlaps)) {
                return stack;
            }
        }
        stacks.add(new ArrayList<>());
        return stacks.getLast();
    }

    private Optional<Design> compile(PatchRepository.Entry variant) {
        try {
            CompiledLayers classes = runner.compile(variant, PatchFile.read(variant.file(), PatchFile.Kind.VARIANT));
            Set<CompiledPackage> changed = new HashSet<>(classes.layers().values());
            changed.removeAll(runner.original().layers().values());
            return Optional.of(new Design(variant, classes, changed));
        } catch (BadPatchException e) {
            return Optional.empty(); // the evaluation in its own lab reports this
        }
    }

    private static boolean isBelow(PatchRepository.Entry variant, LabDescription lab) {
        return variant.lab().compareTo(lab.name()) < 0;
    }

    private StackResult grade(List<Design> stack) {
        StackResult result = new StackResult(namesOf(stack), ArrayListMultimap.create(), new ArrayList<>());
        for (LabDescription lab : LabDescription.ALL) {
            // A design of a later lab stays out, because it may lack a step of this lab that its own lab does not need.
            List<Design> below = stack.stream()
                    .filter(design -> isBelow(design.entry(), lab))
                    .toList();
            if (!below.isEmpty()) {
                grade(below, lab, result);
            }
        }
        blameForJointFailures(result);
        return result;
    }

    private CompiledLayers classesOf(List<Design> stack) {
        CompiledLayers classes = runner.original();
        for (Design design : stack) {
            for (CompiledPackage each : design.changed()) {
                classes = classes.with(each);
            }
        }
        return classes;
    }

    private void grade(List<Design> stack, LabDescription lab, StackResult result) {
        CompiledLayers classes = classesOf(stack);
        boolean changesStore = !classes.layers()
                .get(Layer.KV)
                .equals(runner.original().layers().get(Layer.KV));
        for (TestCase test : runner.tests(lab.name(), lab.steps().getLast().name())) {
            if (changesStore || !isSearch(test)) {
                grade(stack, test, classes, result);
            }
        }
    }

    /** The complete searches of transactions take half of the time, and use no earlier lab except for the store. */
    private boolean isSearch(TestCase test) {
        return searches.contains(test.name());
    }

    private RunOutcome run(TestCase test, CompiledLayers classes) {
        return runner.run(test, 0, test.hasRandomRuns() ? Math.min(RANDOM_RUNS, test.runs()) : 1, classes);
    }

    /** If {@code test} fails, blames the designs on which it also fails alone, or notes a joint failure. */
    private void grade(List<Design> stack, TestCase test, CompiledLayers classes, StackResult result) {
        RunOutcome ofStack = run(test, classes);
        if (ofStack.totals().coverage().containsKey("searchedRuns")) {
            searches.add(test.name());
        }
        if (ofStack.hasPassed()) {
            return;
        }
        boolean failsAlone = false;
        for (Design design : stack) {
            RunOutcome outcome = stack.size() == 1 ? ofStack : run(test, design.classes());
            if (!outcome.hasPassed()) {
                failsAlone = true;
                if (!wasAnnounced(outcome, design)) {
                    result.falseAlarms().put(design.entry(), FalseAlarm.of(test, outcome, ""));
                }
            }
        }
        if (!failsAlone) {
            result.jointFailures().add(new JointFailure(stack, test));
        }
    }

    /**
     * A correct design changes the course of a run, and can thereby reveal the bug of another one in a further test. So
     * a joint failure counts only if it remains without the designs that are already known to be faulty.
     */
    private void blameForJointFailures(StackResult result) {
        Set<PatchRepository.Entry> faulty = Set.copyOf(result.falseAlarms().keySet());
        for (JointFailure failure : result.jointFailures()) {
            List<Design> suspects = new ArrayList<>(failure.stack());
            suspects.removeIf(design -> faulty.contains(design.entry()));
            RunOutcome outcome = run(failure.test(), classesOf(suspects));
            if (!outcome.hasPassed()) {
                String suffix = " (only with all of " + namesOf(suspects) + ")";
                FalseAlarm alarm = FalseAlarm.of(failure.test(), outcome, suffix);
                suspects.forEach(design -> result.falseAlarms().put(design.entry(), alarm));
            }
        }
    }

    /** Whether the design's own lab has reported a {@link Warning} about the rule that it breaks here. */
    private boolean wasAnnounced(RunOutcome failure, Design design) {
        return !Collections.disjoint(
                failure.finding().rules(), warnedRules.computeIfAbsent(design, this::findWarnedRules));
    }

    private Set<String> findWarnedRules(Design design) {
        Set<String> rules = new HashSet<>();
        for (TestCase test : runner.tests(design.entry().lab(), "")) {
            Warning.in(run(test, design.classes()).totals().coverage())
                    .forEach(warning -> rules.add(warning.laterRule()));
        }
        return rules;
    }

    private static String namesOf(List<Design> stack) {
        return stack.stream().map(Design::toString).collect(Collectors.joining(", "));
    }
}
