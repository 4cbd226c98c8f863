// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.clusterpage.ClusterView.Member;
import java.util.Collection;
import java.util.List;

/** Whether a group can execute commands. */
enum Availability {
    @JsonProperty("available")
    AVAILABLE,
    /** Too many of its servers have crashed or are cut off. A server may still believe that it leads. */
    @JsonProperty("no-majority")
    NO_MAJORITY,
    /** It has a majority, which has not elected a leader yet. */
    @JsonProperty("no-leader")
    NO_LEADER,
    /** It depends on servers whose state the page does not know. */
    @JsonProperty("unknown")
    UNKNOWN;

    /**
     * Judges a group by its {@code servers}.
     *
     * @param voters the addresses of its voting members, of which the page need not show all
     */
    static Availability of(List<Member> servers, Collection<String> voters) {
        List<Member> voting = servers.stream()
                .filter(server -> voters.contains(server.address()))
                .toList();
        List<Member> connected = voting.stream()
                .filter(server -> !server.down() && (!server.cutOff() || voters.size() == 1))
                .toList();
        List<ClusterView.RaftView> known = connected.stream()
                .map(Member::raft)
                .filter(raft -> raft != null)
                .toList();
        int possible = connected.size() + voters.size() - voting.size();
        if (voters.isEmpty()) {
            return UNKNOWN;
        } else if (2 * possible <= voters.size()) {
            return NO_MAJORITY;
        } else if (2 * known.size() > voters.size() && hasLeader(known)) {
            return AVAILABLE;
        }
        return known.size() == possible ? NO_LEADER : UNKNOWN;
    }

    private static boolean hasLeader(List<ClusterView.RaftView> servers) {
        long term = servers.stream().mapToLong(ClusterView.RaftView::term).max().orElseThrow();
        return servers.stream().anyMatch(raft -> raft.isLeader() && raft.term() == term);
    }
}
