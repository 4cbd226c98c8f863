// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What can be seen after the actions of a run. Strings are in the reader's language, and may come from the code under
 * test.
 *
 * @param steps one for each action that was performed or skipped
 * @param entries in lab 1, the command of each entry, by keys such as {@code 3@2}
 * @param handovers the buckets that groups wait for
 * @param messages the oldest messages in flight; there are {@code moreMessages} others
 * @param end why no action can follow; null if one can
 * @param harmed the parts of the picture that show the harm of a puzzle; see {@link Findings#part}
 * @param origin null unless the run continues that of a test
 * @param brokenRule the first violation in a puzzle, where it does not end the run; null if there is none
 * @param firstEvent number of events before the first action
 */
public record Position(
        List<Step> steps,
        List<Node> nodes,
        Map<String, String> entries,
        List<Handover> handovers,
        List<Message> messages,
        int moreMessages,
        End end,
        Set<String> harmed,
        Origin origin,
        Text brokenRule,
        long firstEvent,
        long events,
        long micros,
        String traceHash) {

    /** What an action has caused, or why it was skipped. {@code event} is the number of events before it. */
    public record Step(List<Effect> effects, boolean skipped, long event) {
        public List<String> words() {
            return Lists.transform(effects, Effect::words);
        }
    }

    /**
     * Something that a node has done in an event.
     *
     * @param node empty for a remark
     * @param kind determines the colour, as on the failure page
     * @param arrival the message that has caused it; null if none has
     */
    public record Effect(String node, MarkKind kind, String text, long event, Arrival arrival) {
        static Effect remark(Text words) {
            return new Effect("", MarkKind.REMARK, words.shown(), 0, null);
        }

        /** The text with the name of the node. */
        public String words() {
            return node.isEmpty() ? text : node + ": " + text;
        }
    }

    /** A message that was sent in the event with the number {@code sent}. */
    public record Arrival(String from, String method, long sent) {}

    /**
     * The run of a test, around the event after which it was taken over.
     *
     * @param failure how the test ends if nobody intervenes; null if it passes
     * @param before the last things that have happened
     * @param previousEvent the end of the step before the last one
     * @param next the test's next step; null if it has ended
     */
    public record Origin(End failure, List<Effect> before, long previousEvent, Effect next) {}

    /**
     * A server or a client.
     *
     * @param group for example {@code g1}; empty for a client
     * @param scripted whether a test has played it, so that no code runs on it
     * @param waiting whether it waits for the result of a command
     * @param commands the verbs with which it can be given a command now
     * @param unreachable the nodes to which its links are cut
     * @param firstRole its role before the first action; null if it had none
     * @param state see {@link io.multiraft.grader.timeline.LiveState#of}
     * @param history the last commands that it has applied, or those that it has sent and their results
     */
    public record Node(
            String name,
            String group,
            boolean server,
            boolean scripted,
            boolean up,
            boolean waiting,
            List<String> commands,
            List<String> unreachable,
            String firstRole,
            Map<String, Object> state,
            Map<String, String> fields,
            List<Timer> timers,
            List<String> history) {}

    /** The group of the server {@code to} waits for {@code buckets} from that of the server {@code from}. */
    public record Handover(String from, String to, long gid, List<Integer> buckets) {}

    /** A timer that is due in {@code millis}. */
    public record Timer(String name, long millis) {}

    /**
     * A message in flight.
     *
     * @param id the same for all copies
     * @param text all its fields
     * @param selector the words with which an action names it
     * @param ineffective whether it would be lost or ignored if it were delivered now
     * @param late whether it would arrive, and be ignored because the deadline of its call has passed
     */
    public record Message(
            long id,
            String from,
            String to,
            boolean reply,
            Label label,
            String text,
            String selector,
            boolean held,
            boolean ineffective,
            boolean late) {}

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
        return new Position(
                List.of(), List.of(), Map.of(), List.of(), List.of(), 0, end, Set.of(), null, null, 0, 0, 0, "");
    }

    /** This position after one more action, which has not returned. */
    Position withUnfinishedStep(End newEnd) {
        List<Step> all = new ArrayList<>(steps);
        all.add(new Step(List.of(), false, events));
        return new Position(
                all,
                nodes,
                entries,
                handovers,
                messages,
                moreMessages,
                newEnd,
                harmed,
                origin,
                brokenRule,
                firstEvent,
                events,
                micros,
                traceHash);
    }

    public boolean endsWith(Cause cause) {
        return end != null && end.cause == cause;
    }
}
