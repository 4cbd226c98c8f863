// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab4.spec.ShardCases.RESTART_ALL;
import static io.multiraft.grader.lab4.spec.ShardCases.move;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ADOPT;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.ALL_JOIN;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.AWAIT_PROPOSAL;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.CRASH_CONFIG_SERVER;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.DELETE_ALL;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.NEIGHBOUR_JOINS;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.SETTLE;
import static io.multiraft.grader.lab4.spec.SimpleShardStep.TOGGLE_COMMITS;

import io.multiraft.grader.lab4.spec.ShardStep.UseForeignBucket;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.Optional;

/**
 * A task of the handout of lab 4 that can be tested before its step is complete, with steps that need no later task. If
 * both groups join, version 1 gives buckets 0 and 2 to the group under test, and the others to group 2.
 */
public enum ShardTask {
    PROPOSE_CONFIG(ShardTestProfile.ROUTING),
    ADOPT_CONFIG(ShardTestProfile.ROUTING),
    REJECT_COMMANDS(ShardTestProfile.ROUTING),
    ADOPT_EVERY_VERSION(ShardTestProfile.MIGRATION),
    SEND_CHUNKS(ShardTestProfile.MIGRATION),
    REQUEST_CHUNKS(ShardTestProfile.MIGRATION),
    FOLLOW_CHUNKS(ShardTestProfile.MIGRATION),
    DELETE_COPY(ShardTestProfile.GARBAGE);

    private final ShardTestProfile profile;

    ShardTask(ShardTestProfile profile) {
        this.profile = profile;
    }

    ShardTestProfile profile() {
        return profile;
    }

    List<ShardStep> steps() {
        return switch (this) {
            case PROPOSE_CONFIG -> List.of(TOGGLE_COMMITS, NEIGHBOUR_JOINS, AWAIT_PROPOSAL, new Wait(1_000));
            case ADOPT_CONFIG -> List.of(NEIGHBOUR_JOINS, ADOPT, new Wait(10), CRASH_CONFIG_SERVER, RESTART_ALL);
            case REJECT_COMMANDS ->
                List.of(
                        NEIGHBOUR_JOINS,
                        ADOPT,
                        new UseForeignBucket(Operation.PUT),
                        new UseForeignBucket(Operation.GET));
            // no chunk arrives, so the group must stop before version 5, which takes away a bucket that it waits for
            case ADOPT_EVERY_VERSION ->
                List.of(ALL_JOIN, ADOPT, move(0, 2), move(2, 2), move(0, 1), move(0, 2), ADOPT, new Wait(1_000));
            case SEND_CHUNKS -> List.of(ALL_JOIN, ADOPT, put(0), put(1), put(2), move(0, 2), SETTLE);
            case REQUEST_CHUNKS ->
                List.of(ALL_JOIN, ADOPT, move(1, 1), ADOPT, new ShardStep.AwaitRequests(/* servers= */ 2));
            // no client uses the bucket afterwards, so it does not matter yet whether the group stores the data
            case FOLLOW_CHUNKS -> List.of(ALL_JOIN, ADOPT, new ShardStep.Fill(1, 4, 0), move(1, 1), SETTLE);
            case DELETE_COPY -> Cases.concat(SEND_CHUNKS.steps(), List.of(DELETE_ALL));
        };
    }

    /** Each {@code number} has its own client, and its own key in bucket 0. */
    private static ShardStep put(int number) {
        Pick own = new Pick(number);
        return new ShardStep.Command(own, Operation.PUT, Pick.FIRST, own, true, Optional.empty(), 10);
    }
}
