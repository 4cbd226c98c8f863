// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.shard.ShardLimits.AWAITED_BUCKETS;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_ENTRIES;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_QUERIES_OF_TWO;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.IDLE_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.PENDING_DELETIONS;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_REQUESTS;
import static io.multiraft.grader.check.shard.ShardLimits.WAITING_TIME;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;
import static io.multiraft.grader.spec.SimulatedTest.SECOND;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.lab4.spec.ShardStep.Outage;
import io.multiraft.grader.lab4.spec.ShardStep.Unavailable;
import io.multiraft.grader.text.Text;

/** Executes the long outages of a {@link ShardModelTest}, and checks that the group wastes nothing while it waits. */
record ScriptedOutages(ShardModelTest test, GroupUnderTest group, ShardJudge judge, ScriptedNeighbours neighbours) {

    // The rates of rule 4B.20, for each second.
    private static final long REQUESTS = IDLE_REQUESTS.value() / IDLE_TIME.amount();
    private static final long REQUESTS_PER_HANDOVER =
            WAITING_REQUESTS.value() / WAITING_TIME.amount() / AWAITED_BUCKETS.value();
    private static final long QUERIES = IDLE_QUERIES_OF_TWO.value() / 2 / IDLE_TIME.amount();
    private static final long ENTRIES = IDLE_ENTRIES.value() / IDLE_TIME.amount();

    /** The rules state these rates for groups of this size. A design may send each request to every server. */
    private static final int USUAL_SERVERS = 3;

    private static final int STALL_SECONDS = 40;

    /** What the group may need to complete the work that it began before the outage. */
    private static final int ALLOWANCE = 100;

    void execute(Outage outage) {
        int seconds = outage.seconds();
        test.record(
                switch (outage.what()) {
                    case NEIGHBOURS -> Text.of("shard-spec.neighbours-down", seconds);
                    case CHUNKS -> Text.of("shard-spec.neighbours-not-ready", seconds);
                    case CONFIG_SERVER -> Text.of("shard-spec.all-others-down", seconds);
                    case GROUP -> Text.of("shard-spec.group-paused", seconds);
                });
        if (outage.what() == Unavailable.GROUP) {
            group.setPaused(true);
            test.run(seconds * SECOND);
            group.setPaused(false);
            return;
        }
        long requests = neighbours.requestCount();
        long deletes = neighbours.deleteCount();
        long queries = neighbours.queryCount();
        long entries = group.log().lastIndex();
        test.configServer.setDown(outage.what() == Unavailable.CONFIG_SERVER);
        neighbours.setDown(outage.what() != Unavailable.CHUNKS);
        for (int elapsed = 1; elapsed <= seconds; elapsed++) {
            for (long end = test.nowMicros() + SECOND; test.nowMicros() < end; test.run(20 * MILLI)) {
                neighbours.turnDownRequests(outage.what() == Unavailable.CHUNKS);
            }
            if (test.profile.hasMigration()) {
                checkRequests(
                        elapsed,
                        neighbours.requestCount() - requests,
                        neighbours.deleteCount() - deletes,
                        neighbours.queryCount() - queries);
            }
        }
        test.configServer.setDown(false);
        neighbours.setDown(false);
        // while commits are delayed, the group may repeat a proposal for each of its handovers
        if (test.profile.hasMigration() && !group.areCommitsDelayed()) {
            checkEntries(seconds, group.log().lastIndex() - entries);
        }
    }

    /** A group that has received all of its buckets cannot commit the commands of clients for a while. */
    void stallCommits() {
        test.record(Text.of("shard-spec.commits-stop"));
        group.delayCommits(true);
        test.clients.useAllBuckets();
        long entries = group.log().lastIndex();
        test.waitFor(STALL_SECONDS * SECOND / MILLI);
        checkEntries(STALL_SECONDS, group.log().lastIndex() - entries);
        test.record(Text.of("shard-spec.commits-resume"));
        group.delayCommits(false);
        test.run(10 * MILLI);
    }

    private void checkRequests(long seconds, long requests, long deletes, long queries) {
        // a deposed leader that does not know it yet sends requests, too
        long leaders = group.servers().stream()
                .filter(server -> server.replica().isLeader())
                .count();
        long factor = Math.max(1, leaders) * (group.servers().size() > USUAL_SERVERS ? 2 : 1);
        GroupModel state = judge.state();
        int transfers = state.awaitedHandovers().size() + state.copies().size();
        int deletions = state.pendingDeletions().size();
        // the rules state their rates for so many handovers, so they do not demand lower ones for fewer
        long handovers = (transfers == 0 ? 0 : Math.max(transfers, AWAITED_BUCKETS.value()))
                + (deletions == 0 ? 0 : Math.max(deletions, PENDING_DELETIONS.value()));
        long maxRequests = ALLOWANCE + factor * seconds * (REQUESTS + REQUESTS_PER_HANDOVER * handovers);
        limitRequests(requests, deletes, seconds, maxRequests);
        long maxQueries = ALLOWANCE + factor * seconds * QUERIES;
        Efficiency.require(
                queries <= maxQueries,
                RPC_BUDGET,
                () -> Text.of("shard-spec.too-many-queries", queries, seconds, maxQueries));
    }

    void limitRequests(ShardStep.LimitRequests limit) {
        neighbours.countConfirmations();
        long requests = neighbours.requestCount();
        long deletes = neighbours.deleteCount();
        for (long end = test.nowMicros() + limit.seconds() * SECOND; test.nowMicros() < end; test.run(MILLI)) {
            neighbours.groups().forEach(neighbour -> neighbours.replyToRequests(neighbour, limit.answer()));
        }
        limitRequests(
                neighbours.requestCount() - requests,
                neighbours.deleteCount() - deletes,
                limit.seconds(),
                limit.maxRequests());
    }

    private static void limitRequests(long requests, long deletes, long seconds, long limit) {
        String key = 2 * deletes > requests ? "shard-spec.too-many-deletes" : "shard-spec.too-many-requests";
        Efficiency.require(requests <= limit, RPC_BUDGET, () -> Text.of(key, requests, seconds, limit));
    }

    private static void checkEntries(long seconds, long entries) {
        long maxEntries = ALLOWANCE + seconds * ENTRIES;
        Efficiency.require(
                entries <= maxEntries,
                RPC_BUDGET,
                () -> Text.of("shard.log-grows-while-idle", GroupUnderTest.GID, entries, seconds, maxEntries));
    }
}
