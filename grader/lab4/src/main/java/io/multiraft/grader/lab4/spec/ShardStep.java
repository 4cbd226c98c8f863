// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.Plain;
import io.multiraft.grader.spec.QueuePosition;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.Optional;

/**
 * A step of a {@link ShardModelTest}. A random run, a fixed case and the check of a task are all lists of these steps;
 * {@link SimpleShardStep} has those without components. A step does nothing if it is not possible, so that a failure can be
 * shrunk.
 *
 * <p>"The group" is the group under test; its neighbours are the scripted groups. A component {@code pauseMillis} is the
 * time until the next step.
 */
sealed interface ShardStep {
    /** A step that is defined outside of this file, together with what it does. */
    non-sealed interface Script extends ShardStep {
        void executeIn(ShardModelTest test);
    }

    /** Several steps that a case uses as one. {@link ShardCase} replaces them by their parts. */
    record Sequence(List<ShardStep> parts) implements ShardStep {}

    /** The {@code parts}, one after the other. */
    static ShardStep steps(ShardStep... parts) {
        return steps(List.of(parts));
    }

    static ShardStep steps(List<ShardStep> parts) {
        return new Sequence(parts);
    }

    /** A new configuration. If no group has joined, one joins. If all have, a bucket moves instead of a join. */
    record Configure(Change change, Pick group, Pick bucket, int pauseMillis) implements ShardStep {
        static final Configure NEXT_JOIN = new Configure(Change.JOIN, Pick.FIRST, Pick.FIRST, 0);
    }

    /** A client sends a new command to {@code server}, or to the leader if that is empty. */
    record Command(
            Pick client,
            Operation operation,
            Pick bucket,
            Pick key,
            boolean hasValue,
            Optional<Pick> server,
            int pauseMillis)
            implements ShardStep {}

    /**
     * A client sends its last command again to {@code server}, or to the leader if that is empty.
     *
     * @param prefersNeighbour whether the command goes to a neighbour instead, if one serves its bucket
     */
    record Retry(Pick client, boolean prefersNeighbour, Optional<Pick> server, int pauseMillis) implements ShardStep {}

    /** A neighbour adopts configurations. Then several clients append to several keys in one of its buckets. */
    record AdvanceNeighbour(
            Pick neighbour,
            int maxVersions,
            @Plain({"0", "1"}) int appends,
            Pick bucket,
            Pick clients,
            Pick keys) implements ShardStep {}

    /** A neighbour replies to a request of the group. */
    record Reply(
            Pick neighbour,
            QueuePosition request,
            Answer answer,
            @Plain("false") boolean isLate) implements ShardStep {}

    /** The neighbours reply to all requests of the group, and in each further round to those that follow. */
    record ReplyToAll(
            Optional<Pick> silentNeighbour, @Plain("1") int rounds, Answer answer) implements ShardStep {}

    /** A delayed reply arrives at the group. */
    record DeliverLateReply(Pick reply) implements ShardStep {}

    /** A neighbour requests chunks of a bucket from a server of the group, one after the other. */
    record Pull(
            Pick neighbour, Pick server, @Plain({"1", "2"}) int chunks) implements ShardStep {}

    /** A neighbour asks a server of the group to delete a frozen copy. */
    record Delete(Pick neighbour, Pick server, boolean prefersLaggingServer) implements ShardStep {}

    /** An earlier request of a neighbour arrives again, possibly at another server. */
    record RepeatRequest(Pick request, Pick server) implements ShardStep {}

    /** Nothing happens for some time. */
    record Wait(long millis) implements ShardStep {
        /** Long enough for a leader to poll for the next configuration. */
        static final Wait FOR_CONFIG_POLL = new Wait(110);

        /** Long enough for a leader to repeat a request without a reply. */
        static final Wait FOR_RETRY = new Wait(1_100);

        /** Long enough for a proposal to time out. */
        static final Wait FOR_TIMEOUT = new Wait(2_100);
    }

    /** Something is unavailable for a long time. No request reaches the group meanwhile. */
    record Outage(
            Unavailable what, @Plain({"5", "20", "70"}) int seconds) implements ShardStep {}

    /** What is unavailable in an {@link Outage}. */
    enum Unavailable {
        /** The neighbours do not reply. */
        NEIGHBOURS,
        /** The neighbours reply NOT_YET. */
        CHUNKS,
        /** Neither the config server nor the neighbours reply. */
        CONFIG_SERVER,
        /** The group's own servers are paused. This costs no events, so it can last for more than an hour. */
        GROUP
    }

    /** A server becomes the leader of the group; {@code keptEntries} picks how many uncommitted entries it has. */
    record ChangeLeader(
            Pick server, Pick keptEntries, @Plain("true") boolean previousKnows) implements ShardStep {}

    /**
     * A server that lags becomes the leader. Earlier Delete requests arrive again before it has applied its log.
     *
     * @param mayPull whether it also has time to pull buckets before that
     */
    record ElectLaggingServer(@Plain("false") boolean mayPull) implements ShardStep {}

    /** A follower stops applying entries, or catches up if it already lags. */
    record ToggleLag(Pick server, boolean catchesUpWithSnapshot) implements ShardStep {}

    /** A server crashes and restarts, or all do if {@code server} is empty. */
    record Restart(Optional<Pick> server, int reappliedEntries) implements ShardStep {}

    /** A group leaves, unless it has left already. */
    record Leave(long gid) implements ShardStep {}

    /** All other groups leave. This group joins first if necessary. */
    record KeepOnly(long gid) implements ShardStep {}

    /**
     * A group leaves if necessary, and joins again without getting a bucket. A neighbour then has new servers, and the
     * group under test lists some of its own.
     */
    record Rejoin(long gid, int servers) implements ShardStep {}

    /** At the neighbour that serves the bucket, each of so many clients writes a record. */
    record Fill(
            int bucket, @Plain("2") int records, @Plain("0") int valueBytes) implements ShardStep {}

    /** Versions in which no bucket moves. */
    record AddVersions(@Plain("2") int count) implements ShardStep {}

    /** The server at this position crashes in each neighbour. */
    record CrashInNeighbours(Pick server) implements ShardStep {}

    /** The group must receive what this neighbour has for it. The others do not reply. */
    record AwaitBuckets(Pick neighbour) implements ShardStep {}

    /** The group and this neighbour must delete what they have handed over to each other. The others reply NOT_YET. */
    record AwaitDeletions(Pick neighbour) implements ShardStep {}

    /** The neighbours reply at once for so many seconds, in which the group may send them at most so many requests. */
    record LimitRequests(Answer answer, long seconds, long maxRequests) implements ShardStep {}

    /** A request arrives again at the first server: the latest of the different ones if {@code back} is 0. */
    record AskAgain(int back) implements ShardStep {}

    /**
     * The group must ask so many servers of each silent previous owner for its buckets, or propose a pushed chunk.
     */
    record AwaitRequests(int servers) implements ShardStep {
        static final AwaitRequests TO_ALL_SERVERS = new AwaitRequests(Integer.MAX_VALUE);
    }

    /** The leader must reject this operation on a bucket that its group has never owned. */
    record UseForeignBucket(Operation operation) implements ShardStep {}

    /** A last step after {@link SimpleShardStep#GETS_ONE_BUCKET}: this operation must not be rejected. It may reach a gap. */
    record UseOwnBucket(Operation operation) implements ShardStep {}

    /** How a configuration differs from the previous one. */
    enum Change {
        JOIN,
        LEAVE,
        ALL_LEAVE,
        MOVE
    }

    /** How a neighbour answers: how many records and sessions a chunk may contain, and whether a Delete fails. */
    record Answer(int maxItems, @Plain("false") boolean refusesDelete) {
        static Answer chunksOf(int maxItems) {
            return new Answer(maxItems, false);
        }
    }
}
