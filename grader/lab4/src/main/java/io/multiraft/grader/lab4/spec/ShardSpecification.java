// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.config.Config;
import io.multiraft.grader.lab4.spec.BucketData.BucketCommand;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The rules of the handout of lab 4 as functions, in the order of the handout. They describe a whole group: its state
 * changes only when its servers execute a command of their log. There is no time and no network here.
 *
 * <p>The scripted groups of a model-based test follow these functions, and {@link ShardJudge} compares the group under
 * test with them. The parameter {@code history} contains all configurations, indexed by version. A comment that begins
 * with numbers, such as {@code 4A.7}, names the rules.
 */
public final class ShardSpecification {
    private ShardSpecification() {}

    // ==== 4A Buckets and routing =====================================================================================

    /** 4A.4, 4A.5: a group executes a command only if it serves the bucket at the time of execution. */
    static boolean serves(GroupModel group, int bucket) {
        return group.servedBuckets().containsKey(bucket);
    }

    /** 4A.7: whether a client's command was executed before. The sessions belong to the bucket, not to the group. */
    static boolean isDuplicate(BucketData bucket, BucketCommand command) {
        return command.sequence() <= bucket.lastSequence(command.clientId());
    }

    /** The state after a client's command on a bucket that the group serves. A duplicate changes nothing. */
    static GroupModel execute(GroupModel group, int bucket, BucketCommand command) {
        BucketData data = group.servedBuckets().get(bucket);
        return isDuplicate(data, command)
                ? group
                : group.with(next -> next.servedBuckets.put(bucket, data.after(command)));
    }

    // ==== 4B Migration ===============================================================================================

    /** 4B.2: the buckets that a group must receive before it adopts the next version, because it then loses them. */
    static List<Integer> bucketsDelayingNextVersion(GroupModel group, List<Config> history) {
        return group.awaitedHandovers().keySet().stream()
                .filter(bucket -> losesWithNextVersion(group, history, bucket))
                .toList();
    }

    /** Whether the next version exists, and does not give {@code bucket} to the group. */
    static boolean losesWithNextVersion(GroupModel group, List<Config> history, int bucket) {
        return group.version() + 1 < history.size() && owner(history, group.version() + 1, bucket) != group.gid();
    }

    /** 4B.1, 4B.3, 4B.4, 4B.15 to 4B.17: the state after the group has adopted the next version. */
    static GroupModel adopt(GroupModel group, List<Config> history) {
        long version = group.version() + 1;
        return group.with(next -> {
            next.version = version;
            for (int bucket = 0; bucket < history.get(0).buckets().size(); bucket++) {
                boolean ownedBefore = owner(history, version - 1, bucket) == group.gid();
                boolean ownsNow = owner(history, version, bucket) == group.gid();
                if (ownedBefore && !ownsNow) {
                    next.copies.put(new Handover(bucket, version), next.servedBuckets.remove(bucket));
                } else if (!ownedBefore && ownsNow) {
                    gain(next, group.gid(), bucket, lastOwner(history, version, bucket));
                }
            }
        });
    }

    private static void gain(GroupModel.Editor next, long gid, int bucket, Optional<LastOwner> lastOwner) {
        if (lastOwner.isEmpty()) {
            next.servedBuckets.put(bucket, BucketData.EMPTY);
        } else if (lastOwner.get().gid() == gid) {
            next.servedBuckets.put(bucket, next.copies.remove(lastOwner.get().handover()));
        } else {
            next.awaitedHandovers.put(bucket, lastOwner.get().handover());
        }
    }

    /** The gid of a bucket's owner; {@link Config#UNASSIGNED} if there is none, or if a request has invented the bucket. */
    public static long owner(List<Config> history, long version, int bucket) {
        List<Long> owners = history.get((int) version).buckets();
        return bucket >= 0 && bucket < owners.size() ? owners.get(bucket) : Config.UNASSIGNED;
    }

    /** A result that the specification demands, and the id of the rule that demands it. */
    record Expected<T>(T value, String rule) {}

    /** The status of a bucket in a group that has deleted exactly the copies that the model has. */
    static Expected<BucketStatus> status(GroupModel group, List<Config> history, int bucket) {
        boolean hasCopy = group.copies().keySet().stream().anyMatch(handover -> handover.bucket() == bucket);
        boolean isAwaited = group.awaitedHandovers().containsKey(bucket);
        if (!isAwaited && !serves(group, bucket)) {
            return hasCopy ? new Expected<>(BucketStatus.FROZEN, "4B.3") : new Expected<>(BucketStatus.ABSENT, "4A.5");
        }
        long gainVersion = lastChange(history, group.gid(), group.version(), bucket);
        Optional<LastOwner> source = lastOwner(history, gainVersion, bucket);
        if (source.isEmpty()) {
            return new Expected<>(BucketStatus.SERVING, gainVersion == 1 ? "4A.5" : "4B.4");
        } else if (!isAwaited) {
            return new Expected<>(BucketStatus.SERVING, source.get().gid() == group.gid() ? "4B.16" : "4B.12");
        }
        boolean wasUnassigned = source.get().handover().version() < gainVersion;
        return new Expected<>(BucketStatus.PULLING, !wasUnassigned ? "4B.4" : hasCopy ? "4B.16" : "4B.17");
    }

    /** The rule by which a group must execute the commands on a bucket that it serves. */
    static String ruleOfService(GroupModel group, List<Config> history, int bucket) {
        String rule = status(group, history, bucket).rule();
        if (group.awaitedHandovers().isEmpty()) {
            return rule;
        }
        return rule.equals("4B.12") && lastChange(history, group.gid(), group.version(), bucket) == group.version()
                ? "4C.2"
                : "4C.1";
    }

    /** Whether another group had {@code bucket} before this group last gained it. */
    static boolean wasReceived(GroupModel group, List<Config> history, int bucket) {
        return LongStream.rangeClosed(1, group.version())
                .map(version -> owner(history, version, bucket))
                .dropWhile(gid -> gid == group.gid() || gid == Config.UNASSIGNED)
                .anyMatch(gid -> gid == group.gid());
    }

    /** The rule by which a group must keep the frozen copy for {@code handover}. */
    static String ruleOfCopy(GroupModel group, List<Config> history, Handover handover) {
        if (group.awaitedHandovers().containsKey(handover.bucket())) {
            return "4B.14";
        }
        return owner(history, handover.version(), handover.bucket()) == Config.UNASSIGNED ? "4B.15" : "4B.3";
    }

    /** 4B.status: the version with which a group has last gained or lost a bucket; 0 if it has never owned it. */
    static long lastChange(List<Config> history, long gid, long currentVersion, int bucket) {
        long version = currentVersion;
        while (version > 0
                && (owner(history, version - 1, bucket) == gid) == (owner(history, version, bucket) == gid)) {
            version--;
        }
        return version;
    }

    /** The group that has the data of a bucket, and the handover with which it lost the bucket. */
    public record LastOwner(long gid, Handover handover) {}

    /** 4B.17: the last group that owned the bucket before {@code version}; empty if no group has ever owned it. */
    public static Optional<LastOwner> lastOwner(List<Config> history, long version, int bucket) {
        for (long earlier = version - 1; earlier > 0; earlier--) {
            if (owner(history, earlier, bucket) != Config.UNASSIGNED) {
                return Optional.of(new LastOwner(owner(history, earlier, bucket), new Handover(bucket, earlier + 1)));
            }
        }
        return Optional.empty();
    }

    /**
     * 4B.5, 4B.6: the reply to a Pull request. With {@code OK}, it contains a chunk of the frozen copy. The reply does
     * not depend on whether the group itself is waiting for buckets.
     */
    static TransferError replyToPull(GroupModel group, Handover handover) {
        if (handover.version() > group.version()) {
            return TransferError.NOT_YET;
        }
        return group.copies().containsKey(handover) ? TransferError.OK : TransferError.GONE;
    }

    /**
     * The rules that a server breaks if it replies NOT_YET, although it has adopted the version of {@code request}. If its
     * group waits for a bucket, no observation tells whether that is the reason.
     */
    public static String[] rulesOfRefusal(PullRequest request, boolean waitsForBucket) {
        if (!request.getCursor().isEmpty()) {
            return new String[] {"4B.7"}; // the group has sent the previous chunk
        }
        return waitsForBucket ? new String[] {"4B.5", "4B.6"} : new String[] {"4B.5"};
    }

    /** 4B.11, 4B.12, 4D.1: the state after the group has received the last chunk of an awaited bucket. */
    static GroupModel install(GroupModel group, Handover handover, BucketData data) {
        return group.with(next -> {
            next.awaitedHandovers.remove(handover.bucket());
            next.copies.keySet().removeIf(copy -> copy.bucket() == handover.bucket());
            next.servedBuckets.put(handover.bucket(), data);
            next.pendingDeletions.add(handover);
        });
    }

    // ==== 4D Garbage =================================================================================================

    /** 4D.3: the state after the frozen copy for this handover, and no other, was deleted. */
    static GroupModel delete(GroupModel group, Handover handover) {
        return group.with(next -> next.copies.remove(handover));
    }

    /** 4D.4, 4D.5: the reply to a Delete request. {@code OK} means that the group has no such copy any more. */
    static TransferError replyToDelete(GroupModel group, Handover handover) {
        return handover.version() > group.version() ? TransferError.NOT_YET : TransferError.OK;
    }
}
