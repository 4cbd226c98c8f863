// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.ShardModelTest.MILLI;
import static io.multiraft.grader.spec.ShardModelTest.SECOND;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.shard.LastConfigQueries;
import io.multiraft.grader.spec.ShardStep.Answer;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;

/** Checks after the last step that all groups receive their buckets, and that each request gets a reply. */
final class ShardHandoverChecks {
    /** How soon all groups must serve all of their buckets after the last fault. */
    private static final long SETTLE_TIMEOUT = 15 * SECOND;

    /** How soon a group must serve a bucket if the previous owner replies. */
    private static final long MOVED_BUCKET_TIMEOUT = 4 * SECOND;

    /** How soon a server must reply to each request. A command can take 2 s to fail. */
    private static final long REPLY_TIMEOUT = 3 * SECOND;

    /** How soon a group adopts a new configuration. */
    private static final long CONFIG_TIME = 220 * MILLI;

    private final ShardModelTest test;
    private final ShardTestProfile profile;
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final List<Config> history;
    private final LastConfigQueries lastConfigQueries;
    private final ScriptedNeighbours scriptedNeighbours;
    private final List<NeighbourGroup> neighbours;

    ShardHandoverChecks(
            ShardModelTest test,
            ShardTestProfile profile,
            GroupUnderTest group,
            ShardJudge judge,
            List<Config> history,
            LastConfigQueries lastConfigQueries,
            ScriptedNeighbours scriptedNeighbours) {
        this.test = test;
        this.profile = profile;
        this.group = group;
        this.judge = judge;
        this.history = history;
        this.lastConfigQueries = lastConfigQueries;
        this.scriptedNeighbours = scriptedNeighbours;
        this.neighbours = scriptedNeighbours.groups();
    }

    /** Each request must get a reply. Otherwise, its sender waits until the timeout. */
    void awaitReplies() {
        if (!judge.requestsWithoutReply().isEmpty()) {
            test.run(REPLY_TIMEOUT);
        }
        judge.requestsWithoutReply().stream().findFirst().ifPresent(request -> {
            throw new Violation(
                    Property.LIVENESS,
                    request.to() + " has not replied to the " + ScriptedNeighbours.describe(request) + " of "
                            + request.from() + " within " + REPLY_TIMEOUT / SECOND + " s");
        });
    }

    /** Only one neighbour replies. The group must receive and serve all buckets that this neighbour has for it. */
    void awaitBucketsFrom(NeighbourGroup neighbour) {
        long start = test.nowMicros();
        while (test.nowMicros() < start + CONFIG_TIME || isWaitingFor(neighbour)) {
            Violation.unless(
                    test.nowMicros() < start + MOVED_BUCKET_TIMEOUT,
                    Property.AVAILABILITY,
                    () -> "Group " + neighbour.gid() + " has replied to all requests for "
                            + MOVED_BUCKET_TIMEOUT / SECOND + " s, but group 1 does not serve all buckets that group "
                            + neighbour.gid() + " has for it. Group 1 does not yet serve buckets "
                            + judge.state().awaitedHandovers().keySet());
            scriptedNeighbours.replyToRequests(neighbour, Answer.chunksOf(3));
            test.run(2 * MILLI);
        }
    }

    private boolean isWaitingFor(NeighbourGroup neighbour) {
        return judge.state().awaitedHandovers().values().stream()
                .anyMatch(handover -> ShardSpecification.replyToPull(neighbour.state(), handover) == TransferError.OK);
    }

    private boolean isSettled() {
        return isSettled(judge.state())
                && neighbours.stream().allMatch(neighbour -> isSettled(neighbour.state()))
                && (!profile.hasMigration() || hasAppliedLog());
    }

    /**
     * Whether all servers have applied the whole log. Step 4A does not require this: until a new leader gets a command,
     * it need not commit the entries of earlier leaders.
     */
    private boolean hasAppliedLog() {
        return group.servers().stream()
                .filter(server -> !server.isLagging())
                .allMatch(
                        server -> server.replica().appliedIndex() == group.log().lastIndex());
    }

    private boolean isSettled(GroupModel state) {
        return state.version() == history.size() - 1L
                && state.awaitedHandovers().isEmpty();
    }

    void awaitSettled() {
        long end = test.nowMicros() + SETTLE_TIMEOUT;
        for (int round = 0; !isSettled(); round++) {
            Violation.unless(test.nowMicros() < end, Property.LIVENESS, this::describeStall);
            for (NeighbourGroup neighbour : neighbours) {
                while (neighbour.adoptNext(history)) {
                    neighbours.forEach(neighbour::pullFrom);
                }
                neighbours.forEach(neighbour::pullFrom);
                scriptedNeighbours.replyToRequests(neighbour, Answer.chunksOf(1 + new Pick(round).below(3)));
                scriptedNeighbours.pull(neighbour, new Pick(round).from(group.servers()));
            }
            test.run(2 * MILLI);
        }
    }

    private String describeStall() {
        GroupModel state = judge.state();
        StringBuilder facts = new StringBuilder("All servers have been running and the other groups replying for "
                + SETTLE_TIMEOUT / SECOND
                + " s, but not all groups are ready. The latest configuration is version " + (history.size() - 1)
                + ", group 1 is at version " + state.version() + ".");
        if (state.version() < history.size() - 1 && state.awaitedHandovers().isEmpty()) {
            facts.append(lastConfigQueries.explainDelay(group.addresses()));
        }
        state.awaitedHandovers()
                .forEach((bucket, handover) -> facts.append(" Group 1 does not yet serve bucket ")
                        .append(bucket)
                        .append(", which its previous owner lost with version ")
                        .append(handover.version())
                        .append('.'));
        group.servers().stream()
                .filter(server -> profile.hasMigration()
                        && !server.isLagging()
                        && server.replica().appliedIndex() < group.log().lastIndex())
                .forEach(server -> facts.append(' ')
                        .append(server.address())
                        .append(" has applied only the entries up to index ")
                        .append(server.replica().appliedIndex())
                        .append(", but the log of group 1 ends at index ")
                        .append(group.log().lastIndex())
                        .append('.'));
        if (profile.hasMigration() && !hasAppliedLog()) {
            facts.append(" A leader commits entries of earlier terms only with an entry of its own term."
                    + " This test uses a Raft that appends no entry after an election.");
        }
        neighbours.forEach(neighbour -> neighbour
                .state()
                .awaitedHandovers()
                .forEach((bucket, handover) -> facts.append(" Group ")
                        .append(neighbour.gid())
                        .append(" waits for bucket ")
                        .append(bucket)
                        .append(", which its previous owner lost with version ")
                        .append(handover.version())
                        .append('.')));
        return facts.toString();
    }
}
