// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.course.LaterGap;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A random sequence of steps for a {@link ModelBasedTest}. If the test fails, a shorter sequence with plainer values is
 * reported that fails in the same way.
 *
 * @param <S> the type of a step
 */
public final class RandomSteps<S> {
    /** The key of a line after the events of a story, which is not an event itself. */
    public static final String REMARK = "spec.remark";

    private final TestInput<S> input;
    private final List<PlainValues<?>> plainValues;
    private final Function<Situation, ModelBasedTest<S>> newTest;
    private List<TestInput<S>> examples = List.of();
    private ShrinkPath path;
    private String testName = "";

    /** Wraps {@code steps}; {@code newTest} creates a fresh test for each execution. */
    public RandomSteps(List<S> steps, Supplier<ModelBasedTest<S>> newTest) {
        this(steps, Situation.EMPTY, List.of(), ignored -> newTest.get());
    }

    /** Like the constructor above, for a test whose {@code situation} may get {@code plainValues} if it fails. */
    public RandomSteps(
            List<S> steps,
            Situation situation,
            List<PlainValues<?>> plainValues,
            Function<Situation, ModelBasedTest<S>> newTest) {
        this.input = new TestInput<>(situation, steps, Set.of());
        this.plainValues = plainValues;
        this.newTest = newTest;
    }

    /**
     * Sets inputs whose last step shows what a well-known bug does to clients. They run only after the random steps have
     * failed, which often happens at the first symptom, before any harm is done.
     */
    public RandomSteps<S> withExamples(List<TestInput<S>> newExamples) {
        examples = newExamples;
        return this;
    }

    /** Sets the graded test that executes these steps. */
    public RandomSteps<S> inTest(String name) {
        testName = name;
        return this;
    }

    /**
     * Executes the steps. If they fail, shrinks them, executes the result again, and throws its failure. A {@link
     * io.multiraft.node.TodoException} is rethrown at once, unless it comes from a {@link LaterGap}.
     *
     * @param onStart is called with the test before the first execution and before the last one
     * @param onlyReported whether to call {@code onStart} only for the last execution, which the report describes
     */
    public void execute(Consumer<ModelBasedTest<S>> onStart, boolean onlyReported) {
        TestExecution<S> first = execute(input, onlyReported ? ignored -> {} : onStart);
        if (first.hasPassed()) {
            if (onlyReported) {
                throwIfFailed(execute(input, onStart), List.of());
            }
            return;
        }
        RuntimeException failure = first.failure().orElseThrow();
        if (first.reachedGap().isPresent()
                && LaterGap.reachedBy(testName, failure).isEmpty()) {
            throw failure;
        }
        exampleFor(first).ifPresent(example -> {
            path = new ShrinkPath(0, examples.indexOf(example), List.of(), List.of());
            throwIfFailed(execute(example, onStart), List.of());
        });
        StepShrinker<S> shrinker = new StepShrinker<>(first, plainValues, this::execute);
        TestInput<S> smallest = shrinker.shrink();
        path = shrinker.path();
        List<Text> valuesThatPass = shrinker.valuesThatPass();
        throwIfFailed(execute(smallest, onStart), valuesThatPass);
        throw new Violation(Property.DETERMINISM, Text.of("spec.fails-sometimes", failure.getMessage()));
    }

    /** Executes the steps once, without shrinking. {@code onRun} gets the finished simulation, if there is one. */
    public boolean fails(Consumer<Simulation> onRun) {
        TestExecution<S> execution = execute(input);
        execution.test().simulation().ifPresent(onRun);
        return !execution.hasPassed();
    }

    /** How the reported input was found; empty unless the steps have failed. */
    public Optional<ShrinkPath> path() {
        return Optional.ofNullable(path);
    }

    /** Executes only the input to which {@code given} leads, and throws its failure. */
    public void repeat(ShrinkPath given, Consumer<ModelBasedTest<S>> onStart) {
        TestInput<S> reported = given.example() == null
                ? new StepShrinker<>(input, plainValues, given).shrink()
                : examples.get(given.example());
        throwIfFailed(execute(reported, onStart), List.of());
    }

    public TestExecution<S> execute(TestInput<S> candidate) {
        return execute(candidate, ignored -> {});
    }

    private TestExecution<S> execute(TestInput<S> candidate, Consumer<ModelBasedTest<S>> onStart) {
        ModelBasedTest<S> test = newTest.apply(candidate.situation());
        onStart.accept(test);
        return TestExecution.of(candidate, test);
    }

    private Optional<TestInput<S>> exampleFor(TestExecution<S> failed) {
        return examples.stream()
                .filter(example -> execute(example).showsHarmOf(failed)
                        && execute(example.without(example.steps().size() - 1, 1))
                                .hasPassed())
                .findFirst();
    }

    private void throwIfFailed(TestExecution<S> reported, List<Text> valuesThatPass) {
        reported.failure().ifPresent(failure -> {
            List<Text> story = reported.story();
            List<Text> sentences = reported.test().sentences();
            sentences.clear();
            sentences.addAll(story);
            if (!valuesThatPass.isEmpty()) {
                sentences.add(
                        Text.of(REMARK, Text.of("spec.values-matter", Text.join("text.join.or", valuesThatPass))));
            }
            throw failure;
        });
    }

    public TestInput<S> input() {
        return input;
    }

    List<PlainValues<?>> plainValues() {
        return plainValues;
    }
}
