// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab4.spec.ShardModelTest.MILLI;

import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * Puts the first chunk of a bucket into the log again, between the second and the third. A group that installs it
 * loses the second chunk. Random steps hardly ever do this: it takes a new leader that lags, and cannot commit.
 */
record OutdatedChunkScript(
        ShardModelTest test,
        GroupUnderTest group,
        ScriptedAdministrator administrator,
        ScriptedShardClients clients,
        ScriptedNeighbours neighbours,
        ShardHandoverChecks handovers) {

    /** The group must serve all buckets, and {@code follower} must not lag. */
    void run(int bucket, Server follower) {
        NeighbourGroup neighbour = neighbours.groups().get(0);
        administrator.join(List.of(neighbour.gid()));
        administrator.move(bucket, neighbour.gid());
        handovers.awaitSettled();
        clients.fill(neighbour, bucket, 4);
        administrator.move(bucket, GroupUnderTest.GID);
        neighbours.advance(neighbour, 1);
        handovers.awaitVersion(administrator.latest().version());
        test.waitFor(Wait.FOR_CONFIG_POLL.millis());

        test.record(Text.of("shard-spec.lags", follower));
        group.setLagging(follower, true);
        reply(neighbour, 1);
        reply(neighbour, 1);

        test.record(Text.of("shard-spec.commits-stop"));
        group.delayCommits(true);
        test.record(Text.of("shard-spec.lagging-leader", follower));
        group.changeLeader(follower, group.log().lastIndex(), true);
        group.setLagging(follower, true);
        test.waitFor(Wait.FOR_CONFIG_POLL.millis());
        reply(neighbour, 1);

        test.record(Text.of("shard-spec.catches-up", follower));
        group.setLagging(follower, false);
        test.waitFor(Wait.FOR_TIMEOUT.millis());
        reply(neighbour, Integer.MAX_VALUE);

        test.record(Text.of("shard-spec.commits-resume"));
        group.delayCommits(false);
        handovers.awaitSettled();
        clients.useAllBuckets();
    }

    private void reply(NeighbourGroup neighbour, int maxItems) {
        neighbours.awaitRequest("Pull");
        neighbours.replyToRequests(neighbour, Answer.chunksOf(maxItems));
        test.run(3 * MILLI);
    }
}
