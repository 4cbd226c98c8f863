// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import static io.multiraft.shard.rpc.BucketStatus.FROZEN;
import static io.multiraft.shard.rpc.BucketStatus.PULLING;
import static io.multiraft.shard.rpc.BucketStatus.SERVING;

import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Diagnosis.MissingAction;
import io.multiraft.grader.check.Diagnosis.WrongAction;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.diagnosis.ConfigHistory.Transfer;
import io.multiraft.grader.diagnosis.Suspicions.Harm;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds what the groups wait for at the end of a run, and the exchange at which the page opens. */
record Stalls(Simulation simulation, RunFacts run, Finding finding, List<Integer> namedBuckets) {
    private static final int MIN_REPETITIONS = 10;
    private static final long RECENT_MICROS = 1_000_000;

    record Stall(MissingAction action, Optional<Integer> bucket, Optional<WrongAction> cause) {
        Stall(MissingAction action, Optional<Integer> bucket) {
            this(action, bucket, Optional.empty());
        }
    }

    Optional<Stall> find() {
        if (Harm.GARBAGE.fits(finding)) {
            List<Transfer> undeleted = transfers().filter(this::lacksDeletion).toList();
            List<Awaited> awaited = undeleted.stream().map(this::deletionOf).toList();
            return undeleted.stream().findFirst().map(first -> ofExchange(first, rpcOfDeletion(first), awaited));
        } else if (!Harm.STALL.fits(finding)
                || finding.property() == Property.RPC_BUDGET
                || finding.facts().has(ShardTrait.NO_REPLY)) {
            return Optional.empty();
        }
        List<ServerView> outdated = groups().filter(this::lacksConfig).toList();
        List<Transfer> incomplete = transfers()
                .filter(this::lacksChunks)
                .sorted(Comparator.comparing(transfer -> !isNamed(transfer.fromGid())))
                .toList();
        // a group that lacks a bucket may only wait for one that lacks a configuration
        List<Awaited> awaited = Stream.concat(
                        outdated.stream().map(this::configOf),
                        incomplete.stream().map(this::dataOf))
                .toList();
        return groups().filter(group -> lacksCommit())
                .findFirst()
                .map(Stalls::ofCommit)
                .or(() -> outdated.stream().findFirst().map(first -> ofConfig(first, awaited)))
                .or(() -> incomplete.stream().findFirst().map(first -> ofExchange(first, rpcOfData(first), awaited)));
    }

    private Awaited configOf(ServerView group) {
        long next = group.version() + 1;
        String key = hasReceived(group, next) ? "diagnosis.config-not-adopted" : "diagnosis.awaits-config";
        return new Awaited(Text.of(key, group.gid(), next), new Awaited.Queries("g" + group.gid()));
    }

    private boolean hasReceived(ServerView group, long version) {
        return run.receivedVersions.containsEntry(group.gid(), version);
    }

    private Awaited dataOf(Transfer transfer) {
        return new Awaited(
                Text.of(
                        "diagnosis.awaits-bucket",
                        transfer.toGid(),
                        transfer.bucket(),
                        transfer.version(),
                        transfer.fromGid()),
                transfer.requests(rpcOfData(transfer)),
                run.configs.formerAddresses());
    }

    private Awaited deletionOf(Transfer transfer) {
        return new Awaited(
                Text.of("diagnosis.awaits-deletion", transfer.fromGid(), transfer.bucket(), transfer.version()),
                transfer.requests(rpcOfDeletion(transfer)),
                run.configs.formerAddresses());
    }

    /** The most advanced running server of each group, beginning with the group that has the oldest configuration. */
    private Stream<ServerView> groups() {
        return run.views.values().stream()
                .map(ServerView::gid)
                .distinct()
                .flatMap(gid -> group(gid).stream())
                .sorted(Comparator.comparingLong(ServerView::version));
    }

    private Optional<ServerView> group(long gid) {
        return run.views.values().stream()
                .filter(view ->
                        view.gid() == gid && simulation.node(view.server()).isRunning())
                .max(Comparator.comparingLong(ServerView::version)
                        .thenComparing(view -> view.bucketsThatAre(SERVING).size())
                        .thenComparing(view -> -view.buckets().size()));
    }

    /** The transfers of the buckets that the finding names, or else all, unless the test keeps their groups apart. */
    private Stream<Transfer> transfers() {
        Stream<Integer> buckets = namedBuckets.isEmpty()
                ? IntStream.range(0, run.configs.bucketCount()).boxed()
                : namedBuckets.stream();
        return buckets.flatMap(run.configs::transfersOf)
                .filter(transfer -> canReach(transfer.fromGid(), "g" + transfer.toGid() + "-")
                        && canReach(transfer.toGid(), "g" + transfer.fromGid() + "-"))
                .filter(transfer -> group(transfer.fromGid()).isPresent()
                        || group(transfer.toGid()).isPresent());
    }

    /** Whether a group can send to a node whose name has this prefix. Nodes that the test plays count as reachable. */
    private boolean canReach(long gid, String prefix) {
        List<SimNode> others = simulation.nodes().stream()
                .filter(node -> node.address().text().startsWith(prefix))
                .toList();
        return others.isEmpty()
                || others.stream()
                        .anyMatch(other -> other.isRunning()
                                && group(gid)
                                        .filter(view -> simulation.isCut(view.server(), other.address()))
                                        .isEmpty());
    }

    private boolean isNamed(long gid) {
        return finding.valuesOf(Argument.Type.GROUP).anyMatch(Long.valueOf(gid)::equals);
    }

    private boolean lacksCommit() {
        return finding.facts().has(ShardTrait.UNCOMMITTED);
    }

    private static Stall ofCommit(ServerView group) {
        return new Stall(
                new MissingAction(
                        "g" + group.gid(), "AppendEntries", Action.calling("RaftStatus.lastApplied"), List.of()),
                Optional.empty());
    }

    private boolean lacksConfig(ServerView group) {
        boolean isOutdated = group.version() < run.configs.latestVersion()
                || finding.facts().has(ShardTrait.UNPROPOSED_CONFIG)
                || finding.valuesOf(Argument.Type.VERSION)
                        .anyMatch(named -> named instanceof Long version && version > group.version());
        return isOutdated && group.bucketsThatAre(PULLING).isEmpty() && canReach(group.gid(), "cfg");
    }

    private Stall ofConfig(ServerView group, List<Awaited> awaited) {
        long next = group.version() + 1;
        RunFacts.Query last = run.lastQueries.get(group.gid());
        if (hasReceived(group, next)) {
            Action adopts = Action.calling("State.put", "ReplicatedService.proposeInternal");
            return new Stall(
                    new MissingAction("g" + group.gid(), MissingAction.QUERY, adopts, awaited), Optional.empty());
        }
        Action queries = Action.calling("ConfigClient.execute");
        // a group may query any version, but not only the wrong one
        Optional<WrongAction> cause = Optional.ofNullable(last)
                .filter(query -> query.version() != next
                        && query.count() >= MIN_REPETITIONS
                        && query.micros() > simulation.nowMicros() - RECENT_MICROS)
                .map(query -> new WrongAction(
                        query.event(),
                        queries,
                        Text.of("diagnosis.wrong-query", query.event().node(), query.version(), next)
                                .breaking(next == 1 ? "4A.one-query" : "4B.1")));
        return new Stall(
                new MissingAction("g" + group.gid(), MissingAction.QUERY, queries, awaited), Optional.empty(), cause);
    }

    private boolean lacksChunks(Transfer transfer) {
        return group(transfer.toGid())
                .map(owner -> owner.status(transfer.bucket()) == PULLING
                        && run.configs.transferTo(owner, transfer.bucket()).equals(Optional.of(transfer)))
                .orElseGet(() ->
                        finding.facts().has(ShardTrait.WAITING_NEIGHBOUR) && run.isCopyNeeded(transfer.handover()));
    }

    private boolean usesPush(Transfer transfer) {
        return run.pushes() || run.successes.contains(transfer.requests("Push"));
    }

    private boolean lacksDeletion(Transfer transfer) {
        Awaited.Handover deletes = transfer.requests("Delete");
        boolean isUnconfirmed = !run.successes.contains(deletes)
                && (run.requests.count(deletes) > 0
                        || (run.installed.contains(transfer.handover()) && !usesPush(transfer)));
        return isUnconfirmed
                || group(transfer.fromGid())
                        .filter(owner ->
                                owner.status(transfer.bucket()) == FROZEN && run.released.contains(transfer.handover()))
                        .isPresent();
    }

    private String rpcOfData(Transfer transfer) {
        return usesPush(transfer) ? "Push" : "Pull";
    }

    private String rpcOfDeletion(Transfer transfer) {
        return usesPush(transfer) && run.requests.count(transfer.requests("Delete")) == 0 ? "Push" : "Delete";
    }

    private Stall ofExchange(Transfer transfer, String rpc, List<Awaited> awaited) {
        Awaited.Handover purpose = transfer.requests(rpc);
        long caller = rpc.equals("Push") ? transfer.fromGid() : transfer.toGid();
        long callee = rpc.equals("Push") ? transfer.toGid() : transfer.fromGid();
        // a caller that keeps asking a group under test has done its part, unless it ignores the reply OK
        boolean isRefused = !run.successes.contains(purpose)
                && run.requests.repliers(purpose).size() > 1
                && run.requests.count(purpose) >= MIN_REPETITIONS;
        long actor = group(caller).isEmpty() || (isRefused && group(callee).isPresent()) ? callee : caller;
        return new Stall(
                new MissingAction("g" + actor, rpc, Action.calling("ShardKvServiceGrpc.get" + rpc + "Method"), awaited),
                Optional.of(transfer.bucket()));
    }
}
