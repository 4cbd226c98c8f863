// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;
import static io.multiraft.grader.lab4.spec.ShardHandoverChecks.SETTLE_TIMEOUT;
import static io.multiraft.grader.lab4.spec.ShardModelTest.MILLI;
import static io.multiraft.grader.lab4.spec.ShardModelTest.SECOND;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import java.util.List;
import java.util.Optional;

/** For each {@link ShardTask}, a short and fixed sequence of events. {@link ShardJudge} checks the group as usual. */
record ShardTaskScripts(
        ShardModelTest test,
        GroupUnderTest group,
        ShardJudge judge,
        ScriptedConfigServer configServer,
        ScriptedAdministrator administrator,
        ScriptedShardClients clients,
        ScriptedNeighbours neighbours,
        ShardHandoverChecks handovers) {

    /** Two groups and four buckets, and nothing unusual. */
    static final Situation SITUATION = Situation.EMPTY
            .with(ShardDimensions.SERVERS, 3)
            .with(ShardDimensions.GROUPS, 2)
            .with(ShardDimensions.GID_BASE, 0L)
            .with(ShardDimensions.BUCKETS, 4)
            .with(ShardDimensions.NUMBER_BASE, 0L)
            .with(ShardDimensions.CHUNK_BYTES, 40)
            .with(ShardDimensions.VALUE_BYTES, 0)
            .with(ShardDimensions.KEYS, ShardDimensions.KeyShape.SHORT);

    private static final long OWN_GID = GroupUnderTest.GID;
    private static final long OTHER_GID = 2;

    /** Version 1 gives this bucket to the group, if both groups join. */
    private static final int OWN_BUCKET = 0;

    /** Version 1 gives this bucket to the neighbour. */
    private static final int OTHER_BUCKET = 1;

    void run(ShardTask task) {
        neighbours.omitRepetitions();
        switch (task) {
            case PROPOSE_CONFIG -> proposeConfig();
            case ADOPT_CONFIG -> adoptConfig();
            case REJECT_COMMANDS -> rejectCommands();
            case ADOPT_EVERY_VERSION -> adoptEveryVersion();
            case SEND_CHUNKS -> handOverBucket();
            case REQUEST_CHUNKS -> requestChunks();
            case FOLLOW_CHUNKS -> followChunks();
            case DELETE_COPY -> deleteCopy();
        }
    }

    private NeighbourGroup neighbour() {
        return neighbours.groups().get(0);
    }

    private void join(Long... gids) {
        administrator.join(List.of(gids));
        handovers.awaitVersion(1);
        neighbours.advance(neighbour(), 1);
    }

    private void send(Operation operation, int bucket, int number) {
        Pick pick = new Pick(number);
        clients.sendCommand(new ShardStep.Command(
                pick, operation, new Pick(bucket), pick, operation != Operation.GET, Optional.empty(), 10));
    }

    // ==== 4A =========================================================================================================

    private void proposeConfig() {
        test.record(Text.of("shard-spec.commits-stop"));
        group.delayCommits(true);
        administrator.join(List.of(OTHER_GID));
        require(
                test.await(SETTLE_TIMEOUT, () -> group.log().lastIndex() > 0),
                LIVENESS,
                () -> Text.of("shard-spec.config-not-proposed", group.leader(), SETTLE_TIMEOUT / SECOND));
        test.run(SECOND);
    }

    private void adoptConfig() {
        join(OTHER_GID);
        test.run(10 * MILLI);
        configServer.setDown(true);
        test.record(Text.of("shard-spec.config-servers-crash"));
        test.record(Text.of(
                "shard-spec.restart",
                Text.list(group.addresses()),
                group.servers().size()));
        group.servers().forEach(server -> group.restart(server, 0));
        test.run(10 * MILLI);
    }

    private void rejectCommands() {
        join(OTHER_GID);
        for (Operation operation : List.of(Operation.PUT, Operation.GET)) {
            int earlier = clients.replies().size();
            send(operation, OTHER_BUCKET, earlier);
            handovers.awaitReplies();
            test.run(MILLI);
            ErrorCode reply = clients.replies().get(earlier);
            require(
                    reply == ErrorCode.WRONG_GROUP,
                    PROTOCOL,
                    () -> Text.of("shard-tests.not-rejected", group.leader(), OTHER_BUCKET, operation, reply));
        }
    }

    // ==== 4B =========================================================================================================

    /** No chunk arrives, so the group must stop before version 5, which takes away a bucket that it waits for. */
    private void adoptEveryVersion() {
        join(OWN_GID, OTHER_GID);
        administrator.move(OWN_BUCKET, OTHER_GID);
        administrator.move(OWN_BUCKET + 2, OTHER_GID);
        administrator.move(OWN_BUCKET, OWN_GID);
        administrator.move(OWN_BUCKET, OTHER_GID);
        handovers.awaitVersion(4);
        test.run(SECOND);
    }

    private void handOverBucket() {
        join(OWN_GID, OTHER_GID);
        for (int number : List.of(0, 1, 2)) {
            test.optionally("put", () -> send(Operation.PUT, OWN_BUCKET, number));
        }
        administrator.move(OWN_BUCKET, OTHER_GID);
        handovers.awaitSettled();
        handovers.awaitReplies();
    }

    /** The neighbour does not reply, so the group must try a second server, unless it takes a pushed chunk. */
    private void requestChunks() {
        join(OWN_GID, OTHER_GID);
        administrator.move(OTHER_BUCKET, OWN_GID);
        handovers.awaitVersion(2);
        neighbours.advance(neighbour(), 1);
        if (neighbours.pushes().isChunkProposed(neighbour())) {
            return;
        }
        Handover handover = new Handover(OTHER_BUCKET, 2);
        long end = test.nowMicros() + SETTLE_TIMEOUT;
        while (askedServers(handover).size() < 2
                && !judge.state().awaitedHandovers().isEmpty()) {
            require(
                    test.nowMicros() < end,
                    LIVENESS,
                    () -> Text.of(
                            "shard-spec.bucket-not-requested",
                            handover.bucket(),
                            handover.version(),
                            OTHER_GID,
                            SETTLE_TIMEOUT / SECOND,
                            askedServers(handover).isEmpty()
                                    ? Text.of("shard-spec.nobody-asked")
                                    : Text.of("shard-spec.only-one-asked", Text.list(askedServers(handover)))));
            test.run(20 * MILLI);
        }
    }

    private List<Address> askedServers(Handover handover) {
        return neighbour().requests().stream()
                .filter(request -> request.methodName().equals("Pull")
                        && handoverOf(request).equals(handover))
                .map(Message::to)
                .distinct()
                .toList();
    }

    /** No client uses the bucket afterwards, so it does not matter yet whether the group stores the data. */
    private void followChunks() {
        join(OWN_GID, OTHER_GID);
        clients.fill(neighbour(), OTHER_BUCKET, 4);
        administrator.move(OTHER_BUCKET, OWN_GID);
        handovers.awaitSettled();
    }

    // ==== 4D =========================================================================================================

    /** The group receives no bucket, so it need not request any deletion itself. */
    private void deleteCopy() {
        handOverBucket();
        test.optionally("large-value", () -> clients.writeLargeValue(List.of(OWN_BUCKET + 2)));
        administrator.keepOnly(OTHER_GID);
        handovers.awaitSettled();
        ShardDeletionChecks deletions = new ShardDeletionChecks(test, group, judge, neighbours, true);
        deletions.awaitDeletions();
        deletions.checkDeletionsSurviveRestart(group.leader());
    }
}
