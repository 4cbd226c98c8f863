// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.lab4.spec.ShardDeletionChecks.DELETION_TIMEOUT;
import static io.multiraft.grader.lab4.spec.ShardModelTest.MILLI;
import static io.multiraft.grader.lab4.spec.ShardModelTest.SECOND;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.Event;
import io.multiraft.grader.lab4.spec.ShardStep.Traffic;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.Collections;
import java.util.List;

/** Executes the steps of one of the {@link ShardCases}. Unlike random steps, they say what the group must achieve. */
final class ShardCaseSteps {
    private static final long INTERVAL = 20 * MILLI;

    /** The limits of the handout hold for so many buckets. Each further one may add some time. */
    private static final int USUAL_BUCKETS = 10;

    private static final long TIME_PER_BUCKET = SECOND;

    private final ShardModelTest test;
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final ScriptedConfigServer configServer;
    private final ScriptedAdministrator administrator;
    private final ScriptedShardClients clients;
    private final ScriptedNeighbours neighbours;
    private final ShardHandoverChecks handovers;
    private final Simulation simulation;

    /** A further server of a neighbour. Its requests are traffic, so the transcript omits the replies. */
    private final ScriptedPeer trafficSource;

    private boolean hasTraffic;
    private boolean isConfigServerDown;

    /** How much longer the group may take, because of many buckets, records or versions. */
    private long extraTime;

    ShardCaseSteps(
            ShardModelTest test,
            GroupUnderTest group,
            ShardJudge judge,
            ScriptedConfigServer configServer,
            ScriptedAdministrator administrator,
            ScriptedShardClients clients,
            ScriptedNeighbours neighbours,
            ShardHandoverChecks handovers) {
        this.test = test;
        this.group = group;
        this.judge = judge;
        this.configServer = configServer;
        this.administrator = administrator;
        this.clients = clients;
        this.neighbours = neighbours;
        this.handovers = handovers;
        this.simulation = test.simulation().orElseThrow();
        this.trafficSource = simulation.addScriptedPeer(new Address("g2-4"));
        int buckets = administrator.latest().buckets().size();
        this.extraTime = Math.max(0, buckets - USUAL_BUCKETS) * TIME_PER_BUCKET;
    }

    void execute(List<ShardStep> steps) {
        neighbours.omitRepetitions();
        steps.forEach(this::execute);
        endTraffic();
        test.run(INTERVAL);
        handovers.awaitReplies();
    }

    private void execute(ShardStep step) {
        if (step instanceof Event event) {
            handle(event);
        } else if (step instanceof Traffic traffic) {
            beginTraffic(traffic);
        } else if (step instanceof ShardStep.CrashInNeighbours crash) {
            test.record(Text.of("shard-spec.neighbour-servers-crash", Text.list(neighbours.crash(crash.server()))));
        } else if (step instanceof ShardStep.AwaitBuckets wait) {
            NeighbourGroup neighbour = wait.neighbour().from(neighbours.groups());
            test.record(Text.of("shard-spec.only-one-replies", neighbour.gid()));
            awaitBuckets(neighbour);
        } else if (step instanceof ShardStep.AwaitDeletions wait) {
            awaitDeletions(wait.neighbour().from(neighbours.groups()));
        } else if (step instanceof ShardStep.LimitRequests limit) {
            limitRequests(limit);
        } else if (step instanceof ShardStep.AskAgain ask) {
            neighbours.repeatEarlierRequest(ask.back(), group.servers().get(0));
        } else if (step instanceof ShardStep.Leave leave) {
            administrator.leave(leave.gid());
        } else if (step instanceof ShardStep.KeepOnly keep) {
            administrator.keepOnly(keep.gid());
        } else if (step instanceof ShardStep.Rejoin rejoin) {
            rejoin(rejoin);
        } else if (step instanceof ShardStep.Fill fill) {
            fill(fill);
        } else if (step instanceof ShardStep.AddVersions versions) {
            administrator.addVersionsWithoutMoves(versions.count());
            extraTime += versions.count() * ShardHandoverChecks.TIME_PER_VERSION;
        } else if (step instanceof ShardStep.Reply || step instanceof ShardStep.ReplyToAll) {
            awaitDueRequest();
            test.execute(step);
        } else if (step instanceof ShardStep.ElectLaggingServer && !group.areCommitsDelayed()) {
            test.await(
                    INTERVAL, this::isLogCommitted); // an uncommitted entry would need a no-op, which is a later task
            test.execute(step);
        } else {
            test.execute(step);
            if (step.equals(ShardStep.Wait.FOR_CONFIG_POLL)) {
                test.await(ShardHandoverChecks.REPLY_TIMEOUT, () -> !isVersionDue());
            }
        }
    }

    /** Whether the group can adopt another version, and waits for no commit. */
    private boolean isVersionDue() {
        return judge.state().version() < administrator.latest().version()
                && judge.state().awaitedHandovers().isEmpty()
                && !isConfigServerDown
                && isLogCommitted();
    }

    private boolean isLogCommitted() {
        return group.log().commitIndex() == group.log().lastIndex();
    }

    /** A step that answers or loses a request would do nothing if the group has not sent that request yet. */
    private void awaitDueRequest() {
        GroupModel state = judge.state();
        boolean isDeletionDue = neighbours.groups().stream()
                .anyMatch(each -> !Collections.disjoint(each.state().copies().keySet(), state.pendingDeletions()));
        if (isLogCommitted() && !state.awaitedHandovers().isEmpty()) {
            neighbours.awaitRequest("Pull");
        } else if (isLogCommitted() && isDeletionDue && administrator.profile().hasDeletion()) {
            neighbours.awaitRequest("Delete");
        }
    }

    private void handle(Event event) {
        switch (event) {
            case ALL_JOIN ->
                administrator.join(List.copyOf(administrator.allGroups().keySet()));
            case NEIGHBOURS_LEAVE -> administrator.keepOnly(GroupUnderTest.GID);
            case USE_BUCKETS -> clients.useAllBuckets();
            case ADOPT -> adopt();
            case SETTLE -> {
                endTraffic();
                endOutages();
                handovers.awaitSettled(extraTime);
            }
            case LOSE_REQUESTS -> {
                awaitDueRequest();
                test.record(Text.of("shard-spec.requests-lost"));
                neighbours.turnDownRequests(/* replies= */ false);
            }
            case CRASH_CONFIG_SERVER -> {
                test.record(Text.of("shard-spec.config-servers-crash"));
                isConfigServerDown = true;
                configServer.setDown(true);
            }
            case KEEP_CLIENT_CONFIG -> clients.keepConfig();
        }
    }

    private void rejoin(ShardStep.Rejoin step) {
        long gid = step.gid();
        administrator.leave(gid);
        if (gid == GroupUnderTest.GID) {
            administrator.rejoin(gid, Lists.reverse(group.addresses()).subList(0, step.servers()));
            return;
        }
        NeighbourGroup neighbour = neighbours.groups().get((int) gid - 2);
        neighbours.changeAddresses(simulation, neighbour, step.servers());
        administrator.rejoin(gid, neighbour.addresses());
    }

    private void fill(ShardStep.Fill step) {
        for (NeighbourGroup neighbour : neighbours.groups()) {
            if (ShardSpecification.serves(neighbour.state(), step.bucket())) {
                clients.fill(neighbour, step.bucket(), step.records(), step.valueBytes());
                extraTime += 2L * step.records() * ShardHandoverChecks.TIME_PER_CHUNK;
            }
        }
    }

    private void awaitBuckets(NeighbourGroup neighbour) {
        handovers.awaitBucketsFrom(
                neighbour,
                /* followsOutage= */ true,
                isConfigServerDown ? Text.of("shard-spec.without-config-servers") : Text.EMPTY);
    }

    /** The neighbours adopt the versions, too. */
    private void adopt() {
        endOutages();
        while (judge.state().version() < administrator.history().size() - 1
                && judge.state().awaitedHandovers().isEmpty()) {
            handovers.awaitVersion(judge.state().version() + 1);
        }
        neighbours
                .groups()
                .forEach(each -> each.advance(administrator.history(), Integer.MAX_VALUE, neighbours.groups()));
        test.run(2 * MILLI);
    }

    private void endOutages() {
        if (isConfigServerDown) {
            test.record(Text.of("shard-spec.config-servers-return"));
            isConfigServerDown = false;
            configServer.setDown(false);
        }
        if (group.areCommitsDelayed() && !hasTraffic) {
            test.execute(new ShardStep.ToggleCommitDelay());
        }
    }

    private void limitRequests(ShardStep.LimitRequests limit) {
        neighbours.countConfirmations();
        long before = neighbours.requestCount();
        long deletesBefore = neighbours.deleteCount();
        long end = test.nowMicros() + limit.seconds() * SECOND;
        while (test.nowMicros() < end) {
            neighbours.groups().forEach(neighbour -> neighbours.replyToRequests(neighbour, limit.answer()));
            test.run(MILLI);
        }
        long sent = neighbours.requestCount() - before;
        Efficiency.require(
                sent <= limit.maxRequests(),
                Property.RPC_BUDGET,
                () -> 2 * (neighbours.deleteCount() - deletesBefore) > sent
                        ? Text.of("shard-spec.too-many-deletes", sent, limit.seconds(), limit.maxRequests())
                        : Text.of("shard-spec.too-many-requests", sent, limit.seconds(), limit.maxRequests()));
    }

    private void awaitDeletions(NeighbourGroup neighbour) {
        endOutages();
        test.record(Text.of("shard-spec.only-one-is-ready", neighbour.gid()));
        ShardDeletionChecks deletions =
                new ShardDeletionChecks(test, group, judge, neighbours, /* limitsBytes= */ false);
        long timeout = DELETION_TIMEOUT + extraTime;
        long end = test.nowMicros() + timeout;
        while (deletions.findRemainingCopy(neighbour).isPresent()) {
            require(
                    test.nowMicros() < end,
                    Property.SIZE_BUDGET,
                    Property.LIVENESS,
                    () -> Text.of(
                            "shard-spec.deletion-overdue",
                            timeout / SECOND,
                            deletions.findRemainingCopy(neighbour).orElseThrow()));
            neighbours.replyToRequests(neighbour, Answer.chunksOf(3));
            neighbours.turnDownRequests(/* replies= */ true);
            neighbours.delete(neighbour, group.leader());
            test.run(3 * INTERVAL);
        }
    }

    // ---- traffic ----------------------------------------------------------------------------------------------------

    private void beginTraffic(Traffic traffic) {
        String request = switch (traffic) {
            case READS -> "Get";
            case WRITES -> "Put";
            case PULLS -> "Pull";
            case DELETES -> "Delete";
            case STATUS_REQUESTS -> "Status";
        };
        test.record(Text.of("shard-spec.traffic", request, INTERVAL / MILLI));
        if (traffic == Traffic.WRITES) {
            test.recordResult(Text.of("shard-spec.slow-commits"));
        }
        hasTraffic = true;
        send(traffic, Pick.FIRST);
    }

    private void endTraffic() {
        if (hasTraffic) {
            hasTraffic = false;
            group.delayCommits(false);
        }
    }

    private void send(Traffic traffic, Pick round) {
        if (!hasTraffic) {
            return;
        }
        Address leader = group.leader().address();
        int bucket = round.below(2);
        switch (traffic) {
            case READS -> clients.sendInBackground(Operation.GET, bucket);
            case WRITES -> {
                group.log().commit();
                group.delayCommits(true);
                clients.sendInBackground(Operation.PUT, bucket);
            }
            case PULLS ->
                neighbours
                        .firstRequest(PullRequest.class)
                        .ifPresent(pull -> trafficSource.send(leader, ShardKvServiceGrpc.getPullMethod(), pull));
            case DELETES ->
                neighbours
                        .firstRequest(DeleteRequest.class)
                        .ifPresent(delete -> trafficSource.send(leader, ShardKvServiceGrpc.getDeleteMethod(), delete));
            case STATUS_REQUESTS ->
                trafficSource.send(leader, ShardKvServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        }
        simulation.after(INTERVAL, () -> send(traffic, round.plus(1)));
    }
}
