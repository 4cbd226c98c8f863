// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.Plain;
import io.multiraft.kv.rpc.ErrorCode;
import java.util.List;
import java.util.Optional;

/** A step of a {@link ClientModelTest}. */
public sealed interface ClientStep {
    /** The client gets a command, and {@code followUps} more, each in the callback of the previous one. */
    record Execute(@Plain({"0", "1"}) int followUps) implements ClientStep {}

    /** The client gets a command that is equal to the previous one. */
    record ExecuteAgain() implements ClientStep {}

    /**
     * A server replies to {@code request}, or to the client's latest request if that is empty.
     *
     * @param error OK becomes WRONG_GROUP if the server's group does not own the key
     * @param hint whom NOT_LEADER names as the leader
     * @param hintedMember the server of the group that {@link Hint#MEMBER} names
     * @param redirectsBack whether the hinted server sends the client back to the one that it came from
     */
    record Reply(
            Optional<Pick> request,
            ErrorCode error,
            Hint hint,
            Pick hintedMember,
            @Plain("false") boolean redirectsBack)
            implements ClientStep {}

    /** The last step: an error for the latest request, which the client need not handle yet, but must not take for a result. */
    record UnhandledError(ErrorCode error) implements ClientStep {}

    /** The last step: each attempt gets this {@code reply} at once, until the command ends or has had hundreds of attempts. */
    record RepeatedError(Reply reply) implements ClientStep {}

    /** The client gets so many commands at once, and the servers reply correctly until all have a result. */
    record ManyCommands(@Plain({"1", "2"}) int count) implements ClientStep {}

    /** The client crashes, and starts again at the same address. */
    record Restart() implements ClientStep {}

    /** Nothing happens for some time. */
    record Wait(long millis) implements ClientStep {}

    /** Time passes until the current command has had so many attempts, if the client knows where to send it. */
    record AwaitAttempts(int count) implements ClientStep {}

    /** {@code traffic} is repeated until the current command has a result. */
    record Traffic(List<ClientStep> traffic) implements ClientStep {}

    /** A change of a sharded cluster. */
    sealed interface ClusterChange extends ClientStep {}

    /** The config servers crash, or run again if they are down. */
    record ToggleConfigServers() implements ClusterChange {}

    /** All buckets move. Once the client knows this, its queries return the configuration before the move. */
    record OutdatedQueries() implements ClusterChange {}

    /** A group leaves, and joins again with another server. */
    record ReplaceServers() implements ClusterChange {}

    /** A bucket moves to a group, or to none. */
    record MoveBucket(Pick bucket, Pick owner) implements ClusterChange {}

    /** Whom a server names as the leader. */
    enum Hint {
        NOBODY,
        MEMBER,
        ITSELF,
        /** The next server of its group. */
        NEXT,
        /** An address that the client does not know. */
        STRANGER
    }
}
