// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.shard.group.Handover;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The state of a group as {@link ShardSpecification} describes it. Immutable.
 *
 * @param version version of the current configuration; 0 before the first one
 * @param servedBuckets the buckets that the group owns and has all data of
 * @param awaitedHandovers for each bucket that the group owns but has not fully received, its incomplete handover
 * @param copies the frozen copies, which the group keeps until the new owner has all data
 * @param pendingDeletions the complete handovers for which the previous owner may still have a frozen copy
 */
record GroupModel(
        long gid,
        long version,
        SortedMap<Integer, BucketData> servedBuckets,
        SortedMap<Integer, Handover> awaitedHandovers,
        SortedMap<Handover, BucketData> copies,
        SortedSet<Handover> pendingDeletions) {

    GroupModel {
        servedBuckets = Collections.unmodifiableSortedMap(servedBuckets);
        awaitedHandovers = Collections.unmodifiableSortedMap(awaitedHandovers);
        copies = Collections.unmodifiableSortedMap(copies);
        pendingDeletions = Collections.unmodifiableSortedSet(pendingDeletions);
    }

    /** A group that has not adopted any configuration. */
    static GroupModel initial(long gid) {
        return new GroupModel(gid, 0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    }

    /** A copy of this state that {@code change} has modified. */
    GroupModel with(Consumer<Editor> change) {
        Editor editor = new Editor(this);
        change.accept(editor);
        return new GroupModel(
                gid,
                editor.version,
                editor.servedBuckets,
                editor.awaitedHandovers,
                editor.copies,
                editor.pendingDeletions);
    }

    /** The next state while it is being computed. */
    static final class Editor {
        long version;
        final SortedMap<Integer, BucketData> servedBuckets;
        final SortedMap<Integer, Handover> awaitedHandovers;
        final SortedMap<Handover, BucketData> copies;
        final SortedSet<Handover> pendingDeletions;

        private Editor(GroupModel group) {
            version = group.version;
            servedBuckets = new TreeMap<>(group.servedBuckets);
            awaitedHandovers = new TreeMap<>(group.awaitedHandovers);
            copies = new TreeMap<>(group.copies);
            pendingDeletions = new TreeSet<>(group.pendingDeletions);
        }
    }
}
