// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.check.history.ExplainedHistory;
import java.util.Optional;
import java.util.function.Supplier;

/** A run has violated a property. The message states the facts: which server, in which term, at which index. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Property property;
    private final Property alsoViolated;
    private transient ExplainedHistory history;

    private static String asSentence(String text) {
        return text.isEmpty() || ".?!…".indexOf(text.charAt(text.length() - 1)) >= 0 ? text : text + ".";
    }

    /** A violation of {@code property}; {@code facts} are whole sentences. The last one need not end with a period. */
    public Violation(Property property, String facts) {
        this(property, null, facts);
    }

    /**
     * A violation of {@code property}, with another property that the same event has violated.
     *
     * @param alsoViolated the other property; null if there is none
     */
    public Violation(Property property, Property alsoViolated, String facts) {
        super(asSentence(facts));
        this.property = property;
        this.alsoViolated = alsoViolated;
    }

    /**
     * Does nothing if {@code holds}, and throws a violation otherwise.
     *
     * @param facts called only if there is a violation, because composing the message takes longer than most checks
     * @throws Violation of {@code property} if {@code holds} is false
     */
    public static void unless(boolean holds, Property property, Supplier<String> facts) {
        unless(holds, property, null, facts);
    }

    /** Like the method above; {@code alsoViolated} is another property that the same event has violated, or null. */
    public static void unless(boolean holds, Property property, Property alsoViolated, Supplier<String> facts) {
        if (!holds) {
            throw new Violation(property, alsoViolated, facts.get());
        }
    }

    /** Attaches the history of client operations whose results contradict each other. */
    public Violation withHistory(ExplainedHistory newHistory) {
        history = newHistory;
        return this;
    }

    /** The property that was violated. */
    public Property property() {
        return property;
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
