// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * A run has violated a property. The labs' own checks state the facts with a {@link Text}; an instructor's tests may
 * use plain sentences.
 */
public final class Violation extends RuntimeException {
    private final transient Finding finding;
    private final Property alsoViolated;
    private transient ExplainedHistory history;
    private transient List<ClientCommand> commands = List.of();

    /** A violation of {@code property}; {@code facts} are whole sentences. The last one need not end with a period. */
    public Violation(Property property, Text facts) {
        this(property, null, facts);
    }

    /**
     * A violation of {@code property}, with another property that the same event has violated.
     *
     * @param alsoViolated the other property; null if there is none
     */
    public Violation(Property property, Property alsoViolated, Text facts) {
        this.finding = new Finding(property, facts.asSentence());
        this.alsoViolated = alsoViolated;
    }

    /** Like {@link #Violation(Property, Text)}, with words that are not in the catalogue. */
    public Violation(Property property, String facts) {
        this(property, null, facts);
    }

    /** Like {@link #Violation(Property, Property, Text)}, with words that are not in the catalogue. */
    public Violation(Property property, Property alsoViolated, String facts) {
        this(property, alsoViolated, Text.verbatim(facts));
    }

    /**
     * Does nothing if {@code holds}, and throws a violation otherwise.
     *
     * @param facts called only if there is a violation
     * @throws Violation of {@code property} if {@code holds} is false
     */
    public static void require(boolean holds, Property property, Supplier<Text> facts) {
        require(holds, property, null, facts);
    }

    /** Like the method above; {@code alsoViolated} is another property that the same event has violated, or null. */
    public static void require(boolean holds, Property property, Property alsoViolated, Supplier<Text> facts) {
        if (!holds) {
            throw new Violation(property, alsoViolated, facts.get());
        }
    }

    /** Like {@link #require(boolean, Property, Supplier)}, with words that are not in the catalogue. */
    public static void unless(boolean holds, Property property, Supplier<String> facts) {
        unless(holds, property, null, facts);
    }

    /** Like {@link #require(boolean, Property, Property, Supplier)}, with words that are not in the catalogue. */
    public static void unless(boolean holds, Property property, Property alsoViolated, Supplier<String> facts) {
        require(holds, property, alsoViolated, () -> Text.verbatim(facts.get()));
    }

    /**
     * Decodes bytes that the code under test has sent, stored or returned. Bytes that make no sense are a violation.
     *
     * @param decoder must do nothing else, so that it cannot turn a bug of the grader into a verdict
     */
    public static <T> T decoded(Callable<T> decoder, Property property, Supplier<Text> facts) {
        try {
            return decoder.call();
        } catch (Exception e) {
            throw new Violation(property, facts.get());
        }
    }

    /** Fails if a {@code call} of the code under test has returned null, which no method of the labs may do. */
    public static void requireResult(Object result, Supplier<Text> call) {
        require(result != null, Property.CRASH, () -> Text.of("result.returns-null", call.get()));
    }

    /** What was found. */
    public Finding finding() {
        return finding;
    }

    @Override
    public String getMessage() {
        return finding.facts().toString();
    }

    /** Attaches the history of client operations whose results contradict each other. */
    public Violation withHistory(ExplainedHistory newHistory) {
        history = newHistory;
        return about(newHistory.operations().stream()
                .filter(each -> each.hasImpossibleResult() || each.isRelated())
                .map(each -> new ClientCommand(each.client(), each.callTime(), each.returnTime()))
                .toList());
    }

    /** Attaches the commands that the facts name. The trace and the page then have them, however long the run is. */
    public Violation about(List<ClientCommand> named) {
        commands = named;
        return this;
    }

    /** The commands that were attached; none if the check does not know them. */
    public List<ClientCommand> commands() {
        return commands;
    }

    /** The property that was violated. */
    public Property property() {
        return finding.property();
    }

    /** Another property that the same event has violated; empty if there is none. */
    public Optional<Property> alsoViolated() {
        return Optional.ofNullable(alsoViolated);
    }

    /** The history of the clients, if it was added with {@link #withHistory}. */
    public Optional<ExplainedHistory> history() {
        return Optional.ofNullable(history);
    }
}
