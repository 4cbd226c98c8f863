// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Injects the faults of the group under test, and ends them. {@link ScriptedOutages} has the long ones. */
record ScriptedFaults(ShardModelTest test, GroupUnderTest group, ScriptedNeighbours neighbours) {
    void changeLeader(ShardStep.ChangeLeader step) {
        test.announce("election");
        Server next = step.server().from(group.servers());
        long uncommitted = group.log().lastIndex() - group.log().commitIndex();
        long kept = step.keptEntries().below((int) uncommitted + 1);
        Text change = uncommitted == kept
                ? Text.of("shard-spec.new-leader", next)
                : Text.of("shard-spec.new-leader-loses", next, uncommitted - kept);
        test.record(
                step.previousKnows() ? change : Text.sentences(change, Text.of("shard-spec.previous-leader-unaware")));
        group.changeLeader(next, kept, step.previousKnows());
        test.run(MILLI);
    }

    /**
     * Makes a lagging server the leader, if there is one. It has all committed entries, but has not applied them. So it
     * can propose commands based on an outdated state, and the group must check them again when it executes them.
     */
    void electLaggingServer(boolean mayPull) {
        if (test.isFixed && !group.areCommitsDelayed()) {
            test.await(20 * MILLI, group.log()::isCommitted); // an uncommitted entry would need a no-op, a later task
        }
        group.servers().stream().filter(Server::isLagging).findFirst().ifPresent(server -> elect(server, mayPull));
    }

    private void elect(Server server, boolean mayPull) {
        test.record(Text.of("shard-spec.lagging-leader", server));
        group.changeLeader(server, group.log().lastIndex(), true);
        group.setLagging(server, true);
        test.run(MILLI);
        neighbours.repeatDeleteRequests(server);
        if (mayPull) {
            awaitPoll();
            neighbours.groups().forEach(neighbour -> neighbours.replyToOutdatedPulls(neighbour, server));
            neighbours.pushes().repeatAll(neighbours.groups());
        }
        test.record(Text.of("shard-spec.catches-up", server));
        group.setLagging(server, false);
        test.run(2 * MILLI);
    }

    /** Waits until the leader has sent a query or another request, and a query has had its reply. */
    private void awaitPoll() {
        long before = neighbours.queryCount() + neighbours.requestCount();
        BooleanSupplier hasPolled = () -> neighbours.queryCount() + neighbours.requestCount() > before;
        test.waitFor(ShardStep.Wait.FOR_CONFIG_POLL.millis());
        if (!hasPolled.getAsBoolean() && test.await(ShardHandoverChecks.REPLY_TIMEOUT, hasPolled)) {
            test.run(2 * MILLI);
        }
    }

    void toggleCommits() {
        boolean delayed = !group.areCommitsDelayed();
        test.record(delayed ? Text.of("shard-spec.commits-stop") : Text.of("shard-spec.commits-resume"));
        group.delayCommits(delayed);
        test.run(2 * MILLI);
    }

    void toggleLag(ShardStep.ToggleLag step) {
        Server server = step.server().from(group.servers());
        if (server.isLagging()) {
            if (step.catchesUpWithSnapshot()) {
                test.announce("snapshot");
                test.record(Text.of("shard-spec.receives-snapshot", server));
                group.installSnapshot(server);
            } else {
                test.record(Text.of("shard-spec.catches-up", server));
            }
            group.setLagging(server, false);
        } else if (server != group.leader()) {
            test.record(Text.of("shard-spec.lags", server));
            group.setLagging(server, true);
        }
        test.run(2 * MILLI);
    }

    void restart(ShardStep.Restart step) {
        test.announce("restart");
        List<Server> restarted =
                step.server().map(pick -> List.of(pick.from(group.servers()))).orElse(group.servers());
        List<Address> servers = restarted.stream().map(Server::address).toList();
        test.record(Text.of("shard-spec.restart", Text.list(servers), servers.size()));
        restarted.forEach(server -> group.restart(server, step.reappliedEntries()));
        test.run(MILLI);
    }

    void sendReadsThroughLog() {
        test.record(Text.of("shard-spec.reads-use-log"));
        group.sendReadsThroughLog();
    }

    void crashConfigServer() {
        test.record(Text.of("shard-spec.config-servers-crash"));
        test.configServer.setDown(true);
    }

    void loseRequests() {
        test.handovers.awaitDueRequest();
        test.record(Text.of("shard-spec.requests-lost"));
        neighbours.turnDownRequests(/* replies= */ false);
    }

    /** The config server runs again, and commits resume unless the traffic delays them. */
    void endOutages() {
        if (test.configServer.isDown()) {
            test.record(Text.of("shard-spec.config-servers-return"));
            test.configServer.setDown(false);
        }
        if (group.areCommitsDelayed() && !test.hasTraffic) {
            toggleCommits();
        }
    }

    void endTraffic() {
        if (test.hasTraffic) {
            test.hasTraffic = false;
            group.delayCommits(false);
        }
    }
}
