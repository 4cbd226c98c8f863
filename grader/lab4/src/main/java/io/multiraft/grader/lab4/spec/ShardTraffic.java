// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusRequest;

/** What the leader receives again and again, until {@link SimpleShardStep#SETTLE} or the end of the test. */
enum ShardTraffic implements ShardStep.Script {
    READS("Get"),
    /** Commits are so slow that the log nearly always has an entry that is not applied. */
    WRITES("Put"),
    PULLS("Pull"),
    DELETES("Delete"),
    STATUS_REQUESTS("Status");

    private static final long INTERVAL = 20 * MILLI;

    private final String request;

    ShardTraffic(String request) {
        this.request = request;
    }

    @Override
    public void executeIn(ShardModelTest test) {
        test.record(Text.of("shard-spec.traffic", request, INTERVAL / MILLI));
        if (this == WRITES) {
            test.recordResult(Text.of("shard-spec.slow-commits"));
        }
        test.hasTraffic = true;
        // a further server of a neighbour, whose replies the transcript omits
        send(test, test.simulation.addScriptedPeer(new Address("g2-4")), Pick.FIRST);
    }

    private void send(ShardModelTest test, ScriptedPeer source, Pick round) {
        if (!test.hasTraffic) {
            return;
        }
        Address leader = test.group.leader().address();
        int bucket = round.below(2);
        switch (this) {
            case READS -> test.clients.sendInBackground(Operation.GET, bucket);
            case WRITES -> {
                test.group.log().commit();
                test.group.delayCommits(true);
                test.clients.sendInBackground(Operation.PUT, bucket);
            }
            case PULLS ->
                test.neighbours
                        .firstRequest(PullRequest.class)
                        .ifPresent(pull -> source.send(leader, ShardKvServiceGrpc.getPullMethod(), pull));
            case DELETES ->
                test.neighbours
                        .firstRequest(DeleteRequest.class)
                        .ifPresent(delete -> source.send(leader, ShardKvServiceGrpc.getDeleteMethod(), delete));
            case STATUS_REQUESTS ->
                source.send(leader, ShardKvServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        }
        test.simulation.after(INTERVAL, () -> send(test, source, round.plus(1)));
    }
}
