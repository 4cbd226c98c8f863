// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.DigestReply;
import io.multiraft.host.rpc.DigestReply.State;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a {@link DataCheck}.
 *
 * @param index the applied index at which the data was compared
 * @param replies the last reply of each member that has replied
 */
public record DataComparison(List<Address> members, long index, Map<Address, DigestReply> replies) {
    /** The servers that have a digest, in lists of those with the same one. The longest list is the first. */
    public List<List<Address>> serversByData() {
        Map<ByteString, List<Address>> byDigest = new LinkedHashMap<>();
        replies.forEach((server, reply) -> {
            if (reply.getState() == State.DONE) {
                byDigest.computeIfAbsent(reply.getDigest(), digest -> new ArrayList<>())
                        .add(server);
            }
        });
        List<List<Address>> lists = new ArrayList<>(byDigest.values());
        lists.sort(Comparator.comparingInt(servers -> -servers.size()));
        return lists;
    }

    /** Whether the code of a server cannot show its data. */
    public boolean isUnsupported() {
        return replies.values().stream().anyMatch(reply -> reply.getState() == State.FAILED);
    }

    /** What differs, and who could not be compared. Empty if all members have the same data. */
    public List<Text> problems() {
        List<Text> problems = new ArrayList<>(differences());
        for (Address member : members) {
            DigestReply reply = replies.get(member);
            if (reply == null) {
                problems.add(Text.of("cluster.data-no-reply", member));
            } else if (reply.getState() == State.FAILED) {
                problems.add(Text.of("cluster.data-unreadable", member, reply.getFailure()));
            } else if (reply.getState() != State.DONE) {
                problems.add(Text.of("cluster.data-not-at-index", member, index));
            }
        }
        return problems;
    }

    private List<Text> differences() {
        List<List<Address>> lists = serversByData();
        if (lists.size() < 2) {
            return List.of();
        }
        String most = Addresses.format(lists.get(0));
        List<Address> others = lists.stream().skip(1).flatMap(List::stream).toList();
        if (2 * lists.get(0).size() <= members.size()) {
            return List.of(Text.of(
                    "cluster.data-without-majority",
                    most,
                    Addresses.format(others),
                    index,
                    Text.page("docs/export.md")));
        }
        return others.stream()
                .map(server -> Text.of("cluster.data-differs", server, most, index))
                .toList();
    }
}
