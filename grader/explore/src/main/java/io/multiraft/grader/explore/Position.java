// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What can be seen after the actions of a run. Strings are in the reader's language, and may come from the code under
 * test.
 *
 * @param steps one for each action that was performed or skipped
 * @param messages the oldest messages in flight; there are {@code moreMessages} others
 * @param end why no action can follow; null if one can
 * @param brokenRule the first violation in a puzzle, where it does not end the run; null if there is none
 * @param firstEvent number of events before the first action
 */
public record Position(
        List<Step> steps,
        List<Node> nodes,
        List<Message> messages,
        int moreMessages,
        End end,
        Text brokenRule,
        long firstEvent,
        long events,
        long micros,
        String traceHash) {

    /** What an action has caused, or why it was skipped. */
    public record Step(List<String> effects, boolean skipped) {}

    /**
     * A server or a client.
     *
     * @param commands the verbs with which it can be given a command now
     * @param unreachable the nodes to which its links are cut
     * @param state see {@link io.multiraft.grader.timeline.LiveState#of}
     * @param history the last commands that it has applied, or those that it has sent and their results
     */
    public record Node(
            String name,
            boolean server,
            boolean up,
            List<String> commands,
            List<String> unreachable,
            Map<String, Object> state,
            Map<String, String> fields,
            List<Timer> timers,
            List<String> history) {}

    /** A timer that is due in {@code millis}. */
    public record Timer(String name, long millis) {}

    /**
     * A message in flight.
     *
     * @param selector the words with which an action names it
     * @param ineffective whether it would be lost or ignored if it were delivered now
     */
    public record Message(
            String from, String to, String kind, String text, String selector, boolean held, boolean ineffective) {}

    /** Why a run ends. */
    public enum Cause {
        /** The line is wrong with any code. */
        INVALID,
        /** The line does not fit what this code has done. */
        MISFIT,
        /** The code has violated a property, thrown, looped, or is not written yet. */
        FAILURE,
        /** The goal of the puzzle is reached. */
        HARM
    }

    /**
     * The end of a run.
     *
     * @param line 0 if the run has ended before its first action
     * @param property null if none was violated
     */
    public record End(Cause cause, int line, Property property, Text facts) {}

    /** A run of which nothing is known but its end. */
    static Position of(End end) {
        return new Position(List.of(), List.of(), List.of(), 0, end, null, 0, 0, 0, "");
    }

    /** This position after one more action, which has not returned. */
    Position withUnfinishedStep(End newEnd) {
        List<Step> all = new ArrayList<>(steps);
        all.add(new Step(List.of(), false));
        return new Position(
                all, nodes, messages, moreMessages, newEnd, brokenRule, firstEvent, events, micros, traceHash);
    }

    public boolean endsWith(Cause cause) {
        return end != null && end.cause == cause;
    }
}
