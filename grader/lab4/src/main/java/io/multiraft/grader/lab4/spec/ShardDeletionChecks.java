// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.GarbageChecker.MAX_EMPTY_GROUP_BYTES;
import static io.multiraft.grader.lab4.spec.ShardModelTest.MILLI;
import static io.multiraft.grader.lab4.spec.ShardModelTest.SECOND;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks after the last step that all frozen copies are deleted, and stay deleted (step 4D).
 *
 * @param limitsBytes false if there are so many buckets or versions that their metadata may exceed the limit
 */
record ShardDeletionChecks(
        ShardModelTest test,
        GroupUnderTest group,
        ShardJudge judge,
        ScriptedNeighbours neighbours,
        boolean limitsBytes) {
    /** How soon all frozen copies must be deleted after all groups have received their buckets. */
    static final long DELETION_TIMEOUT = 20 * SECOND;

    /** In each of these rounds, a leader would repeat a Delete request if it ignored the reply. */
    private static final int IDLE_ROUNDS = 5;

    private static final long IDLE_TIME = 110 * MILLI;

    /** The group must ask for the deletion of all that it has received, although nothing else happens. */
    void awaitDeleteRequests() {
        long end = test.nowMicros() + DELETION_TIMEOUT;
        for (NeighbourGroup neighbour : neighbours.groups()) {
            for (Handover handover : judge.state().pendingDeletions()) {
                while (neighbour.state().copies().containsKey(handover)
                        && neighbours.pushes().needsDelete(handover)) {
                    require(
                            test.nowMicros() < end,
                            Property.SIZE_BUDGET,
                            () -> Text.of(
                                    "shard-spec.not-deleted-in-silence",
                                    DELETION_TIMEOUT / SECOND,
                                    Text.of(
                                            "shard-spec.neighbour-keeps-copy",
                                            neighbour.gid(),
                                            handover.bucket(),
                                            handover.version())));
                    neighbours.groups().forEach(each -> neighbours.replyToRequests(each, Answer.chunksOf(1)));
                    test.run(20 * MILLI);
                }
            }
        }
    }

    /** All groups have received their buckets, and group 1 owns no bucket any more. So nothing may remain. */
    void awaitDeletions() {
        neighbours.countConfirmations();
        long end = test.nowMicros() + DELETION_TIMEOUT;
        for (int round = 0; true; round++) {
            Optional<Text> garbage = findGarbage();
            if (garbage.isEmpty()) {
                break;
            }
            require(
                    test.nowMicros() < end,
                    Property.SIZE_BUDGET,
                    () -> Text.of("shard-spec.not-deleted", DELETION_TIMEOUT / SECOND, garbage.get()));
            for (NeighbourGroup neighbour : neighbours.groups()) {
                neighbours.replyToRequests(neighbour, Answer.chunksOf(1));
                neighbours.delete(neighbour, new Pick(round).from(group.servers()));
            }
            test.run(round < 20 ? 2 * MILLI : 100 * MILLI);
        }
        for (int round = 0; round < IDLE_ROUNDS; round++) {
            test.run(IDLE_TIME);
            neighbours.groups().forEach(neighbour -> neighbours.replyToRequests(neighbour, Answer.chunksOf(1)));
        }
    }

    void checkDeletionsSurviveRestart(Server server) {
        test.record(Text.of("shard-spec.restart-after-deletions", server));
        group.restart(server, 0);
        test.run(10 * MILLI);
        List<Integer> frozen = ShardJudge.frozenBuckets(server);
        require(
                frozen.isEmpty(),
                Property.PROTOCOL,
                () -> Text.of("shard-spec.frozen-after-restart", server, Text.list(frozen)));
    }

    /** Describes something that the groups should have deleted by now; empty if nothing is left. */
    private Optional<Text> findGarbage() {
        return neighbours.groups().stream()
                .flatMap(neighbour -> findMissingDelete(neighbour).stream())
                .findFirst()
                .or(() -> group.servers().stream()
                        .flatMap(server -> findGarbage(server).stream())
                        .findFirst());
    }

    /** Describes a copy that remains of a complete handover between the group and {@code neighbour}. */
    Optional<Text> findRemainingCopy(NeighbourGroup neighbour) {
        Server leader = group.leader();
        return findMissingDelete(neighbour)
                .or(() -> neighbour.received().stream()
                        .filter(handover -> judge.transfers().keepsCopy(leader, handover))
                        .findFirst()
                        .map(handover ->
                                Text.of("shard-spec.copy-kept", leader, handover.bucket(), handover.version())));
    }

    private Optional<Text> findMissingDelete(NeighbourGroup neighbour) {
        long gid = neighbour.gid();
        return judge.state().pendingDeletions().stream()
                .filter(handover -> neighbour.state().copies().containsKey(handover))
                .filter(neighbours.pushes()::needsDelete)
                .findFirst()
                .map(handover -> Text.of("shard-spec.neighbour-keeps-copy", gid, handover.bucket(), handover.version()))
                .or(() -> neighbour.state().pendingDeletions().stream()
                        .filter(neighbours.pushes()::needsDelete)
                        .findFirst()
                        .map(handover -> Text.of(
                                "shard-spec.delete-never-confirmed", handover.bucket(), handover.version(), gid)));
    }

    private Optional<Text> findGarbage(Server server) {
        Map<String, Map<ByteString, ByteString>> content =
                server.replica().image().toMap();
        long bytes = content.values().stream()
                .flatMap(records -> records.entrySet().stream())
                .mapToLong(record -> record.getKey().size() + record.getValue().size())
                .sum();
        if (content.keySet().stream().anyMatch(ScriptedState::containsSessions)) {
            return Optional.of(Text.of("shard-spec.sessions-kept", server));
        }
        return content.values().stream()
                .flatMap(records -> records.values().stream())
                .map(ByteString::toStringUtf8)
                .filter(stored -> judge.transfers().lostValues().anyMatch(stored::contains))
                .findFirst()
                .map(stored -> Text.of("shard-spec.value-kept", server, BucketData.abbreviate(stored)))
                .or(() -> !limitsBytes || bytes <= MAX_EMPTY_GROUP_BYTES
                        ? Optional.empty()
                        : Optional.of(Text.of("shard-spec.bytes-kept", server, bytes, MAX_EMPTY_GROUP_BYTES)));
    }
}
