// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.check.Property.AVAILABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.spec.ShardModelTest.MILLI;
import static io.multiraft.grader.spec.ShardModelTest.SECOND;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.shard.LastConfigQueries;
import io.multiraft.grader.spec.ShardStep.Answer;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.List;

/** Checks after the last step that all groups receive their buckets, and that each request gets a reply. */
record ShardHandoverChecks(
        ShardModelTest test,
        ShardTestProfile profile,
        GroupUnderTest group,
        ShardJudge judge,
        List<Config> history,
        LastConfigQueries lastConfigQueries,
        ScriptedNeighbours neighbours) {
    /** How soon all groups must serve all of their buckets after the last fault. */
    private static final long SETTLE_TIMEOUT = 15 * SECOND;

    /** How soon a group must serve a bucket if the previous owner replies. */
    private static final long MOVED_BUCKET_TIMEOUT = 4 * SECOND;

    /** How soon a server must reply to each request. A command can take 2 s to fail. */
    private static final long REPLY_TIMEOUT = 3 * SECOND;

    /** How soon a group adopts a new configuration. */
    private static final long CONFIG_TIME = 220 * MILLI;

    /** Each request must get a reply. Otherwise, its sender waits until the timeout. */
    void awaitReplies() {
        if (!judge.requestsWithoutReply().isEmpty()) {
            test.run(REPLY_TIMEOUT);
        }
        judge.requestsWithoutReply().stream().findFirst().ifPresent(request -> {
            throw new Violation(
                    LIVENESS,
                    Text.of(
                            "shard-spec.no-reply",
                            request.to(),
                            ScriptedNeighbours.describe(request),
                            request.from(),
                            REPLY_TIMEOUT / SECOND,
                            request.methodName(),
                            request.sentEvent()));
        });
    }

    /** Only one neighbour replies. The group must receive and serve all buckets that this neighbour has for it. */
    void awaitBucketsFrom(NeighbourGroup neighbour) {
        long start = test.nowMicros();
        while (test.nowMicros() < start + CONFIG_TIME || isWaitingFor(neighbour)) {
            require(
                    test.nowMicros() < start + MOVED_BUCKET_TIMEOUT,
                    AVAILABILITY,
                    () -> Text.of(
                            "shard-spec.available-buckets-not-served",
                            neighbour.gid(),
                            MOVED_BUCKET_TIMEOUT / SECOND,
                            Text.list(judge.state().awaitedHandovers().keySet())));
            neighbours.replyToRequests(neighbour, Answer.chunksOf(3));
            test.run(2 * MILLI);
        }
    }

    private boolean isWaitingFor(NeighbourGroup neighbour) {
        return judge.state().awaitedHandovers().values().stream()
                .anyMatch(handover -> ShardSpecification.replyToPull(neighbour.state(), handover) == TransferError.OK);
    }

    private boolean isSettled() {
        return isSettled(judge.state())
                && neighbours.groups().stream().allMatch(neighbour -> isSettled(neighbour.state()))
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
            require(test.nowMicros() < end, LIVENESS, this::describeStall);
            for (NeighbourGroup neighbour : neighbours.groups()) {
                neighbour.advance(history, Integer.MAX_VALUE, neighbours.groups());
                neighbours.replyToRequests(neighbour, Answer.chunksOf(1 + new Pick(round).below(3)));
                neighbours.pull(neighbour, new Pick(round).from(group.servers()));
            }
            test.run(2 * MILLI);
        }
    }

    private Text describeStall() {
        GroupModel state = judge.state();
        long latest = history.size() - 1L;
        boolean lacksConfig =
                state.version() < latest && state.awaitedHandovers().isEmpty();
        List<Text> facts = new ArrayList<>();
        facts.add(Text.of("shard-spec.not-settled", SETTLE_TIMEOUT / SECOND, latest, state.version(), lacksConfig));
        if (lacksConfig) {
            facts.add(lastConfigQueries.explainDelay(group.addresses()));
        }
        for (Handover handover : state.awaitedHandovers().values()) {
            facts.add(Text.of("shard-spec.group-waits", handover.bucket(), handover.version()));
        }
        if (profile.hasMigration() && !hasAppliedLog()) {
            long last = group.log().lastIndex();
            for (GroupUnderTest.Server server : group.servers()) {
                long applied = server.replica().appliedIndex();
                if (!server.isLagging() && applied < last) {
                    facts.add(Text.of("shard-spec.log-not-applied", server, applied, last));
                }
            }
            facts.add(Text.of("shard-spec.needs-own-entry"));
        }
        for (NeighbourGroup neighbour : neighbours.groups()) {
            for (Handover handover : neighbour.state().awaitedHandovers().values()) {
                facts.add(
                        Text.of("shard-spec.neighbour-waits", neighbour.gid(), handover.bucket(), handover.version()));
            }
        }
        return Text.sentences(facts);
    }
}
