// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.shard.rpc.DeleteRequest;
import java.util.List;
import java.util.function.Consumer;

/** The {@link ShardStep}s that have no components. Most of them say what the group must achieve. */
enum SimpleShardStep implements ShardStep.Script {
    // ==== Configurations =============================================================================================

    /** All groups join in the first version. */
    ALL_JOIN(test ->
            test.administrator.join(List.copyOf(test.administrator.allGroups().keySet()))),
    /** The first neighbour joins alone, and so gets all buckets. */
    NEIGHBOUR_JOINS(
            test -> test.administrator.join(List.of(test.neighbours.first().gid()))),
    /** The same for the group. */
    GROUP_JOINS(test -> test.administrator.join(List.of(GroupUnderTest.GID))),
    /** All groups join. The group gets only the last but one of the buckets, and need not have keys for it. */
    GETS_ONE_BUCKET(test -> test.routing.giveOneBucket()),
    /** The leader must propose the first configuration. */
    AWAIT_PROPOSAL(test -> test.routing.awaitProposal()),
    /** The group must adopt all versions, unless it waits for a bucket. The neighbours adopt them, too. */
    ADOPT(test -> test.handovers.adopt()),
    /** A leader that finds no new configuration must pause between its queries. */
    LIMIT_QUERIES(test -> test.routing.limitQueries()),
    /** The leader must report the status of each bucket that the specification has. */
    CHECK_STATUS(test -> test.routing.checkStatus()),

    // ==== Clients ====================================================================================================

    /** The clients no longer learn of new versions. */
    KEEP_CLIENT_CONFIG(test -> test.clients.keepConfig()),
    /** The second client sends a new command that is equal to the last one of the first client. */
    SEND_EQUAL_COMMAND(test -> test.clients.sendEqualCommand()),

    /** From now on, the replicated service appends each read to the log, as up to step 2C. */
    SEND_READS_THROUGH_LOG(test -> test.faults.sendReadsThroughLog()),

    /** A client reads and writes in each bucket that the group serves, which shows its content to the judge. */
    USE_BUCKETS(test -> test.clients.useAllBuckets()),
    /** Clients write each key of each served bucket. A scan of a bucket must return only its own records. */
    WRITE_ALL_KEYS(test -> test.routing.writeAllKeys()),
    /** The neighbours change each of their buckets, and empty one. */
    NEIGHBOURS_WRITE(test -> test.clients.changeBucketsOfNeighbours()),
    /** A last step: a new leader that cannot commit must not execute a Get. */
    READ_UNCONFIRMED(test -> test.routing.readUnconfirmed()),

    // ==== Faults =====================================================================================================

    /** The group stops committing entries, or resumes if it has stopped. */
    TOGGLE_COMMITS(test -> test.faults.toggleCommits()),
    /** The log must not keep growing while the group cannot commit. */
    STALL_COMMITS(test -> test.outages.stallCommits()),
    /** The config server crashes, until the group needs another version. */
    CRASH_CONFIG_SERVER(test -> test.faults.crashConfigServer()),
    /** The requests of the group that the neighbours have not answered are lost. */
    LOSE_REQUESTS(test -> test.faults.loseRequests()),

    // ==== Handovers ==================================================================================================

    /** Commits resume, the traffic ends, and all groups must receive their buckets. */
    SETTLE(test -> test.handovers.settle()),
    /** A neighbour must receive its buckets from the group, although the group gets none of its own. */
    AWAIT_SENT_COPIES(test -> test.transfers.awaitSentCopies(test.neighbours.first())),
    /** Each reply is NOT_YET. The group must ask each server, and pause after these replies. */
    ANSWER_NOT_YET(test -> test.transfers.answerNotYet(test.neighbours.first())),
    /** The same for the requests with which the group hands over a bucket, if it refuses a Pull. */
    ANSWER_PUSHES_NOT_YET(test -> test.transfers.answerPushesNotYet(test.neighbours.first())),
    /** A group that refuses a Pull must push to each server of a silent new owner. */
    AWAIT_PUSHES(test -> test.transfers.awaitPushes(test.neighbours.first())),
    /** A neighbour pushes a chunk of a version that the group has not adopted. */
    PUSH_EARLY(test -> test.neighbours.pushes().pushEarly(test.neighbours.first())),
    /** All chunks that the neighbours have pushed arrive again. */
    REPEAT_PUSHES(test -> test.neighbours.pushes().repeatAll(test.neighbours.groups())),

    /** Each bucket is sent in one chunk, which the leader must propose once, although it cannot commit. */
    AWAIT_PROPOSED_CHUNKS(test -> test.transfers.awaitProposedChunks(test.neighbours.first())),
    /** The group must receive a bucket in many chunks, without pausing between them. */
    AWAIT_MANY_CHUNKS(test -> test.transfers.awaitManyChunks(test.neighbours.first())),

    // ==== Deletions ==================================================================================================

    /** The neighbours repeat their Delete requests until they get OK. */
    AWAIT_DELETED_COPIES(test -> test.neighbours.groups().forEach(test.deletions::awaitDeletedCopies)),
    /** A Delete request arrives at a follower that knows no leader. */
    DELETE_WITHOUT_LEADER(test -> test.deletions.deleteWithoutLeader(test.neighbours.first())),
    /** The first Delete request of a neighbour must get OK again. */
    REPEAT_DELETE(test -> test.neighbours.firstRequest(DeleteRequest.class).ifPresent(test.deletions::repeatDelete)),
    /** A last step: the group hands over all of its buckets, one with a large value, and must keep nothing of them. */
    DELETE_ALL(test -> test.deletions.handOverAndDeleteAll());

    @SuppressWarnings("ImmutableEnumChecker") // the actions have no state
    private final Consumer<ShardModelTest> action;

    SimpleShardStep(Consumer<ShardModelTest> action) {
        this.action = action;
    }

    @Override
    public void executeIn(ShardModelTest test) {
        action.accept(test);
    }
}
