// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static io.multiraft.grader.lab4.campaign.SimulatedShardSystem.bucketsIn;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.shard.DelayReasons;
import io.multiraft.grader.check.shard.KnownConfigs;
import io.multiraft.grader.check.shard.KnownConfigs.Transfer;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Says what the groups of a stuck {@link SimulatedShardSystem} wait for, and which rule demands it. */
public record ShardStalls(SimulatedShardSystem system, KnownConfigs configs, DelayReasons delays) {
    private static final String PROGRESS = "general.progress";

    /** Says that the groups are not ready. {@link #violationFor} finds the rule. */
    static Text migrationIncomplete() {
        return Text.of("shard.migration-incomplete").breaking(PROGRESS);
    }

    /**
     * Creates a violation for a system that makes no progress, or not enough. If a group waits for a bucket and the
     * previous owner has no frozen copy of it, the missing copy is reported as the cause. The violated property is then
     * {@link Property#HANDOVER}.
     *
     * @param problem a sentence that says what has not happened
     */
    public Violation violationFor(Text problem) {
        Text facts = Text.sentences(problem, describeGroups());
        return awaitedTransfers()
                .filter(this::isMissingAtPreviousOwner)
                .map(transfer -> Text.of(
                                "shard.copy-missing",
                                transfer.toGid(),
                                transfer.handover().bucket(),
                                transfer.handover().version(),
                                transfer.fromGid())
                        .breaking(ruleOfMissingCopy(transfer)))
                .findFirst()
                .map(cause -> new Violation(Property.HANDOVER, Property.LIVENESS, Text.sentences(cause, facts)))
                .orElseGet(() -> new Violation(Property.LIVENESS, withRules(facts)));
    }

    private Stream<Transfer> awaitedTransfers() {
        return system.groups().keySet().stream().flatMap(system::awaitedTransfers);
    }

    /** Whether a request for a bucket that is on its way has recently got the reply NOT_YET. */
    public boolean isAnyHandoverRefused() {
        return awaitedTransfers()
                .flatMap(transfer -> delays.recentReply(transfer).stream())
                .anyMatch(TransferError.NOT_YET::equals);
    }

    // ---- rules ------------------------------------------------------------------------------------------------------

    /**
     * Lets the symptom among the {@code facts} name the rules that the state of the groups shows, unless it has some.
     */
    private Text withRules(Text facts) {
        return facts.partsWith(ShardTrait.UNSETTLED)
                .filter(_ -> new Finding(Property.LIVENESS, facts).rules().isEmpty())
                .findFirst()
                .flatMap(symptom -> rulesOfStall().map(rules -> facts.replace(symptom, symptom.breaking(rules))))
                .orElse(facts);
    }

    /**
     * The rules that explain the stall, if any. A missing configuration comes first, because a group that lacks a
     * bucket may be waiting for a group that lacks the configuration.
     */
    private Optional<String[]> rulesOfStall() {
        return system.groups().keySet().stream()
                .filter(gid -> hasLeader(gid)
                        && !delays.isCutOff(system.groups().get(gid).servers()))
                .filter(gid ->
                        system.status(gid).filter(this::waitsOnlyForConfig).isPresent())
                .findFirst()
                .map(gid -> new String[] {ruleOfMissingConfig(gid)})
                .or(() -> awaitedTransfers()
                        .filter(transfer -> hasLeader(transfer.toGid()) && hasLeader(transfer.fromGid()))
                        .filter(transfer -> versionOf(transfer.fromGid())
                                >= transfer.handover().version())
                        .findFirst()
                        .map(this::rulesOfMissingBucket));
    }

    /** Whether a majority of the group has a leader. Without one, the cause of a stall can be in a lower layer. */
    private boolean hasLeader(long gid) {
        return Optional.ofNullable(system.groups().get(gid))
                .flatMap(ReplicaGroup::leaderOfMajority)
                .isPresent();
    }

    private long versionOf(long gid) {
        return system.status(gid).map(StatusReply::getConfigVersion).orElse(0L);
    }

    private String ruleOfMissingConfig(long gid) {
        if (system.handoverOracle().hasPendingDeletion(gid)) {
            return "4D.7";
        }
        return versionOf(gid) == 0
                        || delays.hasStoppedPolling(system.groups().get(gid).servers())
                ? "4A.one-query"
                : "4B.1";
    }

    /** After OK, either the chunks do not lead to the last one, or the new owner does not install them. */
    private String[] rulesOfMissingBucket(Transfer transfer) {
        if (system.handoverOracle().hasArrived(transfer)) {
            return new String[] {"4B.12"};
        }
        return switch (delays.recentReply(transfer).orElse(TransferError.TIMEOUT)) {
            case OK -> new String[] {"4B.7", "4B.12"};
            case GONE -> new String[] {"4B.14"};
            case NOT_YET -> new String[] {"4B.13", "4B.5"}; // the server may lag, or may be wrong
            default -> configs.wasUnassigned(transfer) ? new String[] {"4B.17", "4B.13"} : new String[] {"4B.13"};
        };
    }

    private String ruleOfMissingCopy(Transfer transfer) {
        int bucket = transfer.handover().bucket();
        Optional<Handover> deleted = delays.lastDeleted(bucket);
        if (deleted.isPresent()) {
            return deleted.get().equals(transfer.handover()) ? "4D.1" : "4D.3";
        } else if (configs.ownerIn(versionOf(transfer.fromGid()), bucket) == transfer.fromGid()) {
            return "4B.14";
        }
        return configs.wasUnassigned(transfer) ? "4B.15" : "4B.3";
    }

    /** The rule that a group breaks if it waits for a bucket that no group has to hand over to it. */
    private String ruleOfNeedlessWait(long gid, int bucket, long version) {
        if (configs.ownerIn(version, bucket) != gid) {
            return "4B.2";
        }
        boolean hasLostIt = LongStream.range(1, version)
                .anyMatch(each -> configs.ownerIn(each, bucket) == gid && configs.ownerIn(each + 1, bucket) != gid);
        return hasLostIt ? "4B.16" : "4B.4";
    }

    // ---- facts ------------------------------------------------------------------------------------------------------

    /**
     * Whether all servers of the previous owner have reached the version of the handover, but none has a frozen copy.
     */
    private boolean isMissingAtPreviousOwner(Transfer transfer) {
        ReplicaGroup previousOwner = system.groups().get(transfer.fromGid());
        return previousOwner != null
                && previousOwner.servers().stream()
                        .allMatch(server -> system.status(server)
                                .filter(status -> lacksCopy(status, transfer))
                                .isPresent());
    }

    /**
     * Whether the previous owner has no frozen copy for {@code transfer}. A bucket that is PULLING again may have one,
     * too. Then only the reply GONE shows that it has none.
     */
    private boolean lacksCopy(StatusReply status, Transfer transfer) {
        boolean isGone = delays.lastReply(transfer).equals(Optional.of(TransferError.GONE));
        return status.getConfigVersion() >= transfer.handover().version()
                && status.getNextBucket() == 0
                && status.getBucketsList().stream()
                        .filter(bucket ->
                                bucket.getBucket() == transfer.handover().bucket())
                        .map(BucketState::getStatus)
                        .noneMatch(each -> each == BucketStatus.FROZEN || (each == BucketStatus.PULLING && !isGone));
    }

    /** Describes the status of all groups, in sentences. */
    public Text describeGroups() {
        List<Text> states =
                system.groups().keySet().stream().map(this::describeGroup).toList();
        return Text.sentences(Text.of("shard.latest-version", configs.latestVersion()), Text.sentences(states));
    }

    private Text describeGroup(long gid) {
        ReplicaGroup group = system.groups().get(gid);
        if (group.servers().stream()
                .noneMatch(server -> system.simulation().node(server).isUp())) {
            return Text.of("shard.group-stopped", gid);
        }
        Text leadership = group.leaderOfMajority()
                .map(leader -> Text.of("shard.leader", leader))
                .orElse(Text.of("shard.no-leader"));
        Text state = system.status(gid).map(status -> describe(gid, status)).orElse(Text.of("shard.no-status"));
        boolean lacksConfig =
                system.status(gid).filter(this::waitsOnlyForConfig).isPresent();
        return Text.sentences(
                Text.of("shard.group-state", gid, leadership, state, lacksConfig),
                lacksConfig ? delays.explainMissingConfig(group.servers()) : Text.EMPTY);
    }

    private boolean waitsOnlyForConfig(StatusReply status) {
        return status.getConfigVersion() < configs.latestVersion()
                && status.getBucketsList().stream().noneMatch(bucket -> bucket.getStatus() == BucketStatus.PULLING);
    }

    /**
     * Describes a group's configuration version and the buckets for which it waits. Explains only one bucket for each
     * previous owner, because the report cuts off long messages.
     */
    private Text describe(long gid, StatusReply status) {
        Map<Long, List<Transfer>> byPreviousOwner = system.awaitedTransfers(gid)
                .collect(Collectors.groupingBy(Transfer::fromGid, TreeMap::new, Collectors.toList()));
        long version = status.getConfigVersion();
        List<Text> clauses = new ArrayList<>();
        clauses.add(version == 0 ? Text.of("shard.no-config") : Text.of("shard.at-version", version));
        byPreviousOwner.values().forEach(transfers -> clauses.add(describeAwaited(transfers)));
        bucketsIn(status, BucketStatus.PULLING)
                .map(BucketState::getBucket)
                .filter(bucket -> configs.transferTo(gid, bucket, version).isEmpty())
                .findFirst()
                .ifPresent(bucket -> clauses.add(Text.of("shard.waits-without-handover", bucket)
                        .breaking(ruleOfNeedlessWait(gid, bucket, version))));
        forgottenBucket(gid, status).ifPresent(bucket -> clauses.add(Text.of("shard.owned-bucket-missing", bucket)));
        return Text.join("text.join.semicolon", clauses);
    }

    /** A bucket that the group owns in its own configuration, but neither serves nor waits for. */
    private OptionalInt forgottenBucket(long gid, StatusReply status) {
        Set<Integer> known = Stream.concat(
                        bucketsIn(status, BucketStatus.SERVING), bucketsIn(status, BucketStatus.PULLING))
                .map(BucketState::getBucket)
                .collect(Collectors.toSet());
        List<Long> owners = configs.get(status.getConfigVersion())
                .filter(config -> status.getNextBucket() == 0)
                .map(Config::buckets)
                .orElse(List.of());
        return IntStream.range(0, owners.size())
                .filter(bucket -> owners.get(bucket) == gid && !known.contains(bucket))
                .findFirst();
    }

    private Text describeAwaited(List<Transfer> transfers) {
        Transfer first = transfers.get(0);
        List<Integer> notRequested = transfers.stream()
                .filter(transfer -> !delays.hasBegun(transfer))
                .map(transfer -> transfer.handover().bucket())
                .toList();
        long from = first.fromGid();
        Text delay = delays.explainDelay(first);
        Text waits = Text.of(
                "shard.waits-for-bucket",
                first.handover().bucket(),
                first.handover().version(),
                from,
                delay);
        if (!notRequested.isEmpty() && delays.hasBegun(first)) {
            return Text.of("shard.others-not-requested", waits, transfers.size(), from, Text.list(notRequested));
        }
        return transfers.size() == 1 ? waits : Text.of("shard.waits-for-several", waits, transfers.size());
    }
}
