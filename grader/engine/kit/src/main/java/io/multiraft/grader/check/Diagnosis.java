// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What has led to a finding. Events are given by their {@linkplain HandledEvent#position positions}.
 *
 * @param bucket the bucket that the failure is about
 * @param wrongAction the first wrong action that can lead to the finding
 * @param missingAction what a run that is stuck waits for
 * @param origin the event that has left the data to which the finding objects, or has decided on a late or repeated
 *     action
 * @param history the events that have changed the bucket, the latest first
 */
public record Diagnosis(
        Optional<Integer> bucket,
        Optional<WrongAction> wrongAction,
        Optional<MissingAction> missingAction,
        Optional<Integer> origin,
        List<Integer> history) {

    /** A diagnosis that consists only of the first wrong action. */
    public static Diagnosis of(WrongAction first) {
        return new Diagnosis(Optional.empty(), Optional.of(first), Optional.empty(), Optional.empty(), List.of());
    }
    /**
     * How to find the line that performs an action, whatever names the student has chosen.
     *
     * @param payload the content of the message that the line sends, if it sends one
     * @param givenMethods the line calls one of these methods of the given code, such as {@code State.put}
     */
    public record Action(Optional<ByteString> payload, Set<String> givenMethods) {
        public static final Action UNKNOWN = calling();
        public static final Action WRITING = calling("State.put", "State.delete");

        public static Action sending(ByteString payload) {
            return new Action(Optional.of(payload), Set.of());
        }

        public static Action calling(String... givenMethods) {
            return new Action(Optional.empty(), Set.of(givenMethods));
        }
    }

    /** The first sentence of {@code facts} says who did what, with the expected and the actual value. */
    public record WrongAction(HandledEvent event, Action action, Text facts) {}

    /**
     * An exchange of messages that a group does not begin, or does not complete.
     *
     * @param group for example {@code g1}
     * @param rpc the name of the method, or {@link #QUERY}
     * @param awaited all that groups wait for, including this exchange
     */
    public record MissingAction(String group, String rpc, Action action, List<Awaited> awaited) {
        /** Stands for a query to the config servers. */
        public static final String QUERY = "Query";
    }
}
