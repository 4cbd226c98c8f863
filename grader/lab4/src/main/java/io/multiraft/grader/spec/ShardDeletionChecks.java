// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.check.shard.GarbageChecker.MAX_EMPTY_GROUP_BYTES;
import static io.multiraft.grader.spec.ShardModelTest.MILLI;
import static io.multiraft.grader.spec.ShardModelTest.SECOND;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.spec.GroupUnderTest.Server;
import io.multiraft.grader.spec.ShardStep.Answer;
import io.multiraft.shard.group.Handover;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks after the last step that all frozen copies are deleted, and stay deleted (step 4D). */
final class ShardDeletionChecks {
    /** How soon all frozen copies must be deleted after all groups have received their buckets. */
    private static final long DELETION_TIMEOUT = 20 * SECOND;

    /** In each of these rounds, a leader would repeat a Delete request if it ignored the reply. */
    private static final int IDLE_ROUNDS = 5;

    private static final long IDLE_TIME = 110 * MILLI;

    private final ShardModelTest test;
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final ScriptedNeighbours scriptedNeighbours;
    private final List<NeighbourGroup> neighbours;

    ShardDeletionChecks(
            ShardModelTest test, GroupUnderTest group, ShardJudge judge, ScriptedNeighbours scriptedNeighbours) {
        this.test = test;
        this.group = group;
        this.judge = judge;
        this.scriptedNeighbours = scriptedNeighbours;
        this.neighbours = scriptedNeighbours.groups();
    }

    /** All groups have received their buckets, and group 1 owns no bucket any more. So nothing may remain. */
    void awaitDeletions() {
        scriptedNeighbours.countConfirmations();
        long end = test.nowMicros() + DELETION_TIMEOUT;
        for (int round = 0; true; round++) {
            Optional<String> garbage = findGarbage();
            if (garbage.isEmpty()) {
                break;
            }
            Violation.unless(
                    test.nowMicros() < end,
                    Property.SIZE_BUDGET,
                    () -> "Group 1 has lost all buckets, and all groups have received theirs. But "
                            + DELETION_TIMEOUT / SECOND + " s later, " + garbage.get());
            for (NeighbourGroup neighbour : neighbours) {
                scriptedNeighbours.replyToRequests(neighbour, Answer.chunksOf(1));
                scriptedNeighbours.delete(neighbour, new Pick(round).from(group.servers()));
            }
            test.run(round < 20 ? 2 * MILLI : 100 * MILLI);
        }
        for (int round = 0; round < IDLE_ROUNDS; round++) {
            test.run(IDLE_TIME);
            neighbours.forEach(neighbour -> scriptedNeighbours.replyToRequests(neighbour, Answer.chunksOf(1)));
        }
    }

    void checkDeletionsSurviveRestart(Server server) {
        test.record("All frozen copies have been deleted. " + server.address() + " restarts.");
        group.restart(server, 0);
        test.run(10 * MILLI);
        List<Integer> frozen = ShardJudge.frozenBuckets(server);
        Violation.unless(
                frozen.isEmpty(),
                Property.PROTOCOL,
                () -> "After a restart, " + server.address() + " reports buckets " + frozen
                        + " as FROZEN, although its group has deleted their frozen copies");
    }

    /** Describes something that the groups should have deleted by now; empty if nothing is left. */
    private Optional<String> findGarbage() {
        for (NeighbourGroup neighbour : neighbours) {
            GroupModel state = neighbour.state();
            if (!state.copies().isEmpty()) {
                Handover handover = state.copies().firstKey();
                return Optional.of("group " + neighbour.gid() + " still has its frozen copy of bucket "
                        + handover.bucket() + ", which it lost with version " + handover.version()
                        + ". Group 1 must send Delete requests until the reply is OK");
            } else if (!state.pendingDeletions().isEmpty()) {
                Handover handover = state.pendingDeletions().first();
                return Optional.of("no server of group 1 has replied OK to the Delete requests for bucket "
                        + handover.bucket() + ", which group 1 lost with version " + handover.version()
                        + ". The new owner repeats its request after any other reply");
            }
        }
        return group.servers().stream()
                .flatMap(server -> findGarbage(server).stream())
                .findFirst();
    }

    private Optional<String> findGarbage(Server server) {
        Map<String, Map<ByteString, ByteString>> content =
                server.replica().image().toMap();
        long bytes = content.values().stream()
                .flatMap(records -> records.entrySet().stream())
                .mapToLong(record -> record.getKey().size() + record.getValue().size())
                .sum();
        if (content.keySet().stream().anyMatch(ScriptedState::containsSessions)) {
            return Optional.of(server.address() + " still stores sessions of clients");
        }
        return content.values().stream()
                .flatMap(records -> records.values().stream())
                .map(ByteString::toStringUtf8)
                .filter(stored -> judge.lostValues().anyMatch(stored::contains))
                .findFirst()
                .map(stored ->
                        server.address() + " still stores the value " + BucketData.abbreviate(stored) + " of a client")
                .or(() -> bytes <= MAX_EMPTY_GROUP_BYTES
                        ? Optional.empty()
                        : Optional.of(server.address() + " still stores " + bytes + " bytes. The limit is "
                                + MAX_EMPTY_GROUP_BYTES));
    }
}
