// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.lab2.spec.ScopedStore.Change;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.Plain;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.Optional;

/** A step of a {@link ServiceModelTest}. */
sealed interface ServiceStep {
    /**
     * A client sends its next command.
     *
     * @param increment by how much the client increases its sequence number
     * @param followUps how many more requests it sends, each in the callback of the previous one
     */
    record Command(
            Receiver receiver,
            Pick client,

            @Plain(
                    value = {"1", "2"},
                    phrase = PlainValues.SMALL_NUMBERS)
            long increment,

            Write write,
            @Plain({"0", "1"}) int followUps)
            implements ServiceStep {}

    /** So many new clients send a Put at once, each for a key of its own. The leader may commit them afterwards. */
    record ManyCommands(@Plain({"1", "2"}) int count, boolean areCommitted) implements ServiceStep {}

    /** A copy of a client's command arrives: of its last one if {@code back} is 0, of the one before it if 1. */
    record Repeat(Receiver receiver, Pick client, int back) implements ServiceStep {}

    /** The service of a member proposes a command of its own. */
    record InternalCommand(Receiver receiver, Write write) implements ServiceStep {}

    /** The service copies or drops sessions, or closes or opens a scope; see {@link ScopedStore}. */
    record ChangeScope(Receiver receiver, Change change, Pick scope, Pick target) implements ServiceStep {}

    /** A client sends a Get. From step 2D on, it needs no entry in the log. */
    record Read(Receiver receiver, Pick client, Key key) implements ServiceStep {}

    /** The leader commits entries, and applies some of them. */
    record Commit(int entriesToCommit, int entriesToApply) implements ServiceStep {}

    /** A member receives all committed entries, and applies some of them. */
    record Apply(Pick member, int entries) implements ServiceStep {}

    /** A member is elected, or the one without a service if empty. The previous leader does not notice it. */
    record Elect(Optional<Pick> member) implements ServiceStep {}

    /** A member learns that there is a newer term. */
    record Depose(Pick member) implements ServiceStep {}

    /** The leader confirms its leadership for all reads that wait for this. */
    record ConfirmReads() implements ServiceStep {}

    /** A member crashes and restarts. Unless they were flushed, only some of its relaxed writes survive. */
    record Restart(Pick member, boolean isFlushed, int survivalPermille) implements ServiceStep {}

    /** A member receives a snapshot of the other one. */
    record InstallSnapshot(Pick member, @Plain("false") boolean reusesEarlierSnapshot) implements ServiceStep {}

    /** Like {@link InstallSnapshot}, but Raft applies the committed entries after it in the same event. */
    record InstallAndApply(Pick member) implements ServiceStep {}

    /** Nothing happens for some time. */
    record Wait(long millis) implements ServiceStep {}

    /** {@code traffic} is repeated for longer than any request may wait for its outcome. */
    record Traffic(List<ServiceStep> traffic) implements ServiceStep {}

    /** Who receives a request: the latest leader if it is preferred and exists, and otherwise {@code member}. */
    record Receiver(@Plain("true") boolean prefersLeader, Pick member) {}

    /** One of the test's keys, perhaps padded so that it exceeds the limit. */
    record Key(
            Pick which,

            @Plain(value = "false", phrase = "spec.plain-keys")
            boolean isTooLong) {}

    /** A Put, Append or Delete. */
    record Write(
            Operation operation,
            Key key,

            @Plain(value = "UNIQUE", phrase = "spec.short-values")
            Value value) {}

    /** What a {@link Write} writes. */
    enum Value {
        /** A short value that no other command has. */
        UNIQUE,

        /** A short value that is the same in all commands. */
        COMMON,

        EMPTY,
        /** One byte less than the longest value. */
        BELOW_LIMIT,
        AT_LIMIT,
        ABOVE_LIMIT,
        /** So long that Raft rejects the command. */
        ABOVE_RAFT_LIMIT
    }
}
