// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalysis;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A finished execution of a {@link ModelBasedTest}. */
public record TestExecution<S>(TestInput<S> input, ModelBasedTest<S> test, Optional<RuntimeException> failure) {
    private static final Set<Property> VISIBLE_TO_CLIENTS = Set.of(Property.LINEARIZABILITY, Property.EXACTLY_ONCE);

    /** Executes {@code input} with a fresh {@code test}. */
    public static <S> TestExecution<S> of(TestInput<S> input, ModelBasedTest<S> test) {
        test.skip(input.skippedParts());
        try {
            test.execute(input.steps());
            return new TestExecution<>(input, test, Optional.empty());
        } catch (RuntimeException e) {
            return new TestExecution<>(input, test, Optional.of(e));
        }
    }

    public boolean hasPassed() {
        return failure.isEmpty();
    }

    /** The message of the {@link TodoException} that has ended the execution. */
    Optional<String> reachedGap() {
        return failure.map(e -> e instanceof TodoException ? e : e.getCause())
                .filter(TodoException.class::isInstance)
                .map(Throwable::getMessage);
    }

    public Optional<Violation> violation() {
        return failure.filter(Violation.class::isInstance).map(Violation.class::cast);
    }

    /** Whether both have violated the same property, thrown the same type of exception, or reached the same gap. */
    boolean failsLike(TestExecution<S> other) {
        return reachedGap().equals(other.reachedGap())
                && failure.map(Object::getClass).equals(other.failure.map(Object::getClass))
                && violation().map(Violation::property).equals(other.violation().map(Violation::property));
    }

    /** Whether clients get wrong results here, by the property that {@code other} violates or endangers. */
    boolean showsHarmOf(TestExecution<S> other) {
        Optional<Property> harm = violation().map(Violation::property).filter(VISIBLE_TO_CLIENTS::contains);
        return harm.isPresent()
                && (failsLike(other) || harm.equals(other.violation().flatMap(Violation::alsoViolated)));
    }

    /** The first key of each event, except for the waits. */
    List<String> kindsOfEvents() {
        return test.sentences().stream()
                .flatMap(event -> event.parts().limit(1))
                .filter(first -> !first.is(StoryTrait.WAIT))
                .map(Text::key)
                .toList();
    }

    /** The events as the report lists them. */
    List<Text> story() {
        return test.story(failure.map(RunAnalysis::subjectsOf).orElse(Text.EMPTY));
    }
}
