// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.TodoException;
import java.util.Optional;

/** Thrown when the code of a node throws an exception or error. It has the stack trace of the original. */
public final class NodeFailure extends RuntimeException {
    private final transient Address node;
    private final transient ThrowableSummary thrown;
    private final transient Text activity;
    private final transient Message handled;

    NodeFailure(Address node, Text activity, Message handled, Throwable thrown) {
        this(node, activity, handled, thrown, ThrowableSummary.of(thrown));
    }

    private NodeFailure(Address node, Text activity, Message handled, Throwable thrown, ThrowableSummary summary) {
        super(
                Text.english("sim.node-threw", node, summary.description(), activity),
                thrown instanceof TodoException ? thrown : null);
        setStackTrace(summary.frames().toArray(StackTraceElement[]::new));
        this.node = node;
        this.thrown = summary;
        this.activity = activity;
        this.handled = handled;
    }

    /** The node whose code has failed. */
    public Address node() {
        return node;
    }

    /** The message that {@link #activityText} names, if it names one. */
    public Optional<Message> handledMessage() {
        return Optional.ofNullable(handled);
    }

    /** What the code has thrown. */
    public ThrowableSummary thrown() {
        return thrown;
    }

    /** What the node was doing, in the past tense, for example {@code "handled timer election"}. */
    public Text activityText() {
        return activity;
    }
}
