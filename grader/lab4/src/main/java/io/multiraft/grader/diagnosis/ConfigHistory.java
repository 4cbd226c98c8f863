// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.lab4.spec.ShardSpecification;
import io.multiraft.node.Address;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.group.Handover;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The configurations that nodes have received, and the transfers that follow from them. */
final class ConfigHistory {
    /** The tests name the servers of a group in this way. */
    private static final Pattern SERVER = Pattern.compile("g(\\d{1,19})-.*");

    /** The new owner gains the bucket in {@code gainVersion}. */
    record Transfer(Handover handover, long fromGid, long toGid, long gainVersion) {
        int bucket() {
            return handover.bucket();
        }

        long version() {
            return handover.version();
        }

        /** The requests with this {@code method} that belong to it. */
        Awaited.Handover requests(String method) {
            return new Awaited.Handover(method, bucket(), version());
        }
    }

    private final NavigableMap<Long, Config> received = new TreeMap<>();

    /** All versions before the first one that is unknown. */
    private final List<Config> history = new ArrayList<>();

    private final ListMultimap<Integer, Transfer> transfers = ArrayListMultimap.create();

    /** The group of a server; 0 for other nodes. */
    static long gidOf(Address node) {
        Matcher name = SERVER.matcher(node.text());
        return name.matches() ? Long.parseUnsignedLong(name.group(1)) : 0;
    }

    void add(Config config) {
        if (history.isEmpty()) {
            history.add(Config.initial(config.buckets().size()));
        }
        if (config.buckets().size() == bucketCount()) {
            received.putIfAbsent(config.version(), config);
        }
        for (long version = history.size(); received.containsKey(version); version++) {
            history.add(received.get(version));
            addTransfers(version);
        }
    }

    private void addTransfers(long version) {
        for (int bucket = 0; bucket < bucketCount(); bucket++) {
            long owner = owner(version, bucket);
            if (owner != Config.UNASSIGNED) {
                ShardSpecification.lastOwner(history, version, bucket)
                        .filter(last -> last.gid() != owner)
                        .map(last -> new Transfer(last.handover(), last.gid(), owner, version))
                        .ifPresent(transfer -> transfers.put(transfer.bucket(), transfer));
            }
        }
    }

    /** Whether all versions up to and including this one are known. */
    boolean knows(long version) {
        return version >= 0 && version < history.size();
    }

    long latestVersion() {
        return received.isEmpty() ? 0 : received.lastKey();
    }

    /** The addresses that a group had before it joined again with others. */
    Set<Address> formerAddresses() {
        Map<Long, List<Address>> latest = new HashMap<>();
        Set<Address> former = new HashSet<>();
        for (Config config : received.values()) {
            latest.putAll(config.groups());
            config.groups().values().forEach(former::addAll);
        }
        latest.values().forEach(former::removeAll);
        return former;
    }

    /** The number of buckets; 0 before the first configuration. */
    int bucketCount() {
        return history.isEmpty() ? 0 : history.get(0).buckets().size();
    }

    int bucketOf(ByteString key) {
        return Key2BucketID.of(key, Math.max(1, bucketCount()));
    }

    long owner(long version, int bucket) {
        return knows(version) && bucket >= 0 && bucket < bucketCount()
                ? ShardSpecification.owner(history, version, bucket)
                : Config.UNASSIGNED;
    }

    /** The transfers of a bucket, the latest first. */
    Stream<Transfer> transfersOf(int bucket) {
        return Lists.reverse(transfers.get(bucket)).stream();
    }

    /** The transfer to which the group of {@code view} owes a bucket that it owns; empty if it needs none. */
    Optional<Transfer> transferTo(ServerView view, int bucket) {
        return transfersOf(bucket)
                .filter(transfer ->
                        transfer.gainVersion() <= view.version() && owner(view.version(), bucket) == view.gid())
                .findFirst();
    }

    /** The handover with which the group of {@code view} has last lost a bucket, up to and including its version. */
    Optional<Handover> lastLoss(ServerView view, int bucket) {
        for (long each = Math.min(view.version(), history.size() - 1); each > 1; each--) {
            if (owner(each - 1, bucket) == view.gid() && owner(each, bucket) != view.gid()) {
                return Optional.of(new Handover(bucket, each));
            }
        }
        return Optional.empty();
    }
}
