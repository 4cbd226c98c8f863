// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import com.google.protobuf.ByteString;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.load.Layer;
import io.multiraft.shard.Key2BucketID;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The systems that can be explored: one for each lab, and that of lab 4 with its optional steps. */
public enum SystemKind {
    RAFT(Layer.RAFT, 3),
    KV(Layer.KV, 3),
    CONFIG(Layer.CONFIG, 3),
    SHARDED(Layer.SHARD, 1),
    TRANSACTIONS(Layer.SHARD, 1);

    /** The number of buckets in a system with config servers. */
    public static final int BUCKETS = 2;

    /** The name of the client that changes the configuration. */
    public static final String ADMIN = "admin";

    private final Layer top;
    private final int defaultServers;

    SystemKind(Layer top, int defaultServers) {
        this.top = top;
        this.defaultServers = defaultServers;
    }

    /** The system with this name, or that of the lab with this name. */
    public static Optional<SystemKind> find(String name) {
        return Stream.of(values())
                .filter(kind ->
                        kind.word().equalsIgnoreCase(name) || kind.top.lab().equalsIgnoreCase(name))
                .findFirst();
    }

    /** The system that runs the code of {@code step}. */
    public static Optional<SystemKind> of(String lab, String step) {
        return step.matches("4[E-G]") ? Optional.of(TRANSACTIONS) : find(lab);
    }

    public boolean isSharded() {
        return top == Layer.SHARD;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public LabDescription lab() {
        return LabDescription.named(top.lab());
    }

    /** The size of each group, unless the run names one. */
    public int defaultServers() {
        return defaultServers;
    }

    /** A short key in each bucket; none unless the system is sharded. */
    public List<String> keyOfEachBucket() {
        return IntStream.range(0, isSharded() ? BUCKETS : 0)
                .mapToObj(bucket -> "kmxyz"
                        .chars()
                        .mapToObj(Character::toString)
                        .filter(key -> Key2BucketID.of(ByteString.copyFromUtf8(key), BUCKETS) == bucket)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }
}
