// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Everything that the page shows, as it gets it in JSON. {@code api.js} describes the same data for the script.
 *
 * @param configGroup null if the cluster is a single group
 * @param configs the last versions of the configuration, the newest first
 * @param nextGid the group that the page can start next
 * @param followedLeader the address of the server that is now responsible for the last key; null if none is
 * @param slowdown how many times slower than real time the servers run
 */
record ClusterView(
        Group configGroup,
        List<Group> groups,
        long nextGid,
        List<Configuration> configs,
        List<Handovers.Handover> handovers,
        String followedLeader,
        ActionLog.View actions,
        List<CommandMeter.Sample> samples,
        List<Event> events,
        CheckedLoad.Counts load,
        int slowdown) {

    /**
     * A Raft group.
     *
     * @param gid 0 for the config servers
     * @param joined whether the latest configuration contains the group; null if that is unknown
     * @param configVersion the version that the group has applied; null if it is unknown, or if it has no buckets
     * @param buckets as the group has last reported them. If it has not, those of the latest configuration
     * @param moreBuckets how many of its buckets are left out
     */
    record Group(
            long gid,
            List<Member> servers,
            Availability availability,
            Boolean joined,
            Long configVersion,
            List<Bucket> buckets,
            int moreBuckets) {

        /** The server that executes the commands of this group. */
        Optional<Member> findLeader() {
            return servers.stream()
                    .filter(server -> availability == Availability.AVAILABLE)
                    .filter(server -> server.raft() != null && server.raft().isLeader())
                    .max(Comparator.comparingLong(server -> server.raft().term()));
        }
    }

    /** A bucket of a group. Its {@code status} is serving, pulling, frozen or unknown. */
    record Bucket(int bucket, String status, Long records, String note) {}

    /**
     * A server.
     *
     * @param local whether it runs in this process, so that the page can crash it or cut it off
     * @param silent whether it does not reply, although it is not known to be down
     * @param failure why it has stopped by itself; null if it has not
     * @param raft null if the server is down or silent, or has not replied yet
     */
    record Member(
            String address,
            String name,
            boolean local,
            boolean down,
            boolean silent,
            boolean cutOff,
            String failure,
            RaftView raft) {}

    /** The state of Raft, and the end of the log. */
    record RaftView(String role, long term, long commitIndex, long lastApplied, long lastIndex, List<Entry> log) {
        @JsonIgnore
        boolean isLeader() {
            return role.equals("leader");
        }
    }

    /** An entry of a log; {@code term} is a question mark if it is unknown. */
    record Entry(long index, String term) {
        private static final int MAX_ENTRIES = 6;

        /** The last entries of a log. */
        static List<Entry> endOfLog(long firstIndex, long lastIndex, LongFunction<OptionalLong> termAt) {
            return LongStream.rangeClosed(Math.max(Math.max(1, firstIndex), lastIndex - MAX_ENTRIES + 1), lastIndex)
                    .mapToObj(index -> of(index, termAt.apply(index)))
                    .toList();
        }

        private static Entry of(long index, OptionalLong term) {
            return new Entry(index, term.isPresent() ? Long.toString(term.getAsLong()) : "?");
        }
    }

    /** A version of the configuration, with the owners of the first buckets. */
    record Configuration(long version, List<Long> owners, int bucketCount, Set<Long> gids) {}

    /** A line in the list of events. */
    record Event(long timeMillis, String kind, String text) {}

    /** The name that a server has on all pages: {@code cfg1}, {@code g2-1} or {@code n1}. Its identity is like "shard 2-1". */
    static String nameOf(Object identity) {
        return identity.toString()
                .replaceFirst("^config ", "cfg")
                .replaceFirst("^shard ", "g")
                .replaceFirst("^\\S+ (?=\\d+$)", "n");
    }
}
