// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.Wait;
import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * Puts the first chunk of a bucket into the log again, between the second and the third. A group that installs it
 * loses the second chunk. Random steps hardly ever do this: it takes a new leader that lags, and cannot commit.
 */
record OutdatedChunk() implements ShardStep.Script {
    @Override
    public void executeIn(ShardModelTest test) {
        int bucket = test.keys.usedBuckets().get(0);
        test.group.servers().stream()
                .filter(server ->
                        server != test.group.leader() && ShardSpecification.serves(test.judge.state(), bucket))
                .findFirst()
                .ifPresent(follower -> run(test, bucket, follower));
    }

    private static void run(ShardModelTest test, int bucket, Server follower) {
        GroupUnderTest group = test.group;
        NeighbourGroup neighbour = test.neighbours.first();
        test.administrator.join(List.of(neighbour.gid()));
        test.administrator.move(bucket, neighbour.gid());
        test.handovers.awaitSettled();
        test.clients.fill(neighbour, bucket, 4, 0);
        test.administrator.move(bucket, GroupUnderTest.GID);
        test.neighbours.advance(neighbour, 1);
        test.handovers.awaitVersion(test.administrator.latest().version());
        test.waitFor(Wait.FOR_CONFIG_POLL.millis());

        test.record(Text.of("shard-spec.lags", follower));
        group.setLagging(follower, true);
        reply(test, 1);
        reply(test, 1);

        test.record(Text.of("shard-spec.commits-stop"));
        group.delayCommits(true);
        test.record(Text.of("shard-spec.lagging-leader", follower));
        group.changeLeader(follower, group.log().lastIndex(), true);
        group.setLagging(follower, true);
        test.waitFor(Wait.FOR_CONFIG_POLL.millis());
        reply(test, 1);

        test.record(Text.of("shard-spec.catches-up", follower));
        group.setLagging(follower, false);
        test.waitFor(Wait.FOR_TIMEOUT.millis());
        reply(test, Integer.MAX_VALUE);

        test.record(Text.of("shard-spec.commits-resume"));
        group.delayCommits(false);
        test.handovers.awaitSettled();
        test.clients.useAllBuckets();
    }

    private static void reply(ShardModelTest test, int maxItems) {
        test.neighbours.awaitRequest("Pull");
        test.neighbours.replyToRequests(test.neighbours.first(), Answer.chunksOf(maxItems));
        test.run(3 * MILLI);
    }
}
