// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.common.collect.Streams;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.kv.ServiceTrait;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A test notices only later that a node has acted too late, too often or not at all. For such a finding, this class
 * knows the position of the event in which the node has made its decision.
 */
final class Origins {
    /** By the numbers of the events. */
    private final Map<Long, Integer> positions = new HashMap<>();

    /** The Pull and Push requests that have not been refused, and so need not be sent again. */
    private final Set<MessageLite> chunkRequests = new HashSet<>();

    private Optional<Integer> current = Optional.empty();
    private Optional<Integer> firstRepeatedRequest = Optional.empty();

    /** The following calls are about this event. */
    void begin(HandledEvent event) {
        current = event.position();
        current.ifPresent(position -> positions.put(event.number(), position));
    }

    void onReceived(Rpc rpc) {
        if (transfersChunk(rpc) && rpc.reply().isPresent() && rpc.error() != TransferError.OK) {
            chunkRequests.remove(rpc.request());
        }
    }

    void onSent(Rpc rpc) {
        if (transfersChunk(rpc) && !chunkRequests.add(rpc.request()) && firstRepeatedRequest.isEmpty()) {
            firstRepeatedRequest = current;
        }
    }

    private static boolean transfersChunk(Rpc rpc) {
        return !rpc.isForwarded() && (rpc.request() instanceof PullRequest || rpc.request() instanceof PushRequest);
    }

    /** {@code unanswered} has the arrivals of the requests that still wait for a reply. */
    Optional<Integer> of(Finding finding, List<HandledEvent> unanswered) {
        Text facts = finding.facts();
        if (facts.has(ShardTrait.NO_REPLY)) {
            return ofMissingReply(finding, unanswered);
        } else if (facts.has(ServiceTrait.LATE_CLIENT)) {
            return Streams.findLast(finding.events().stream().filter(positions::containsKey))
                    .map(positions::get);
        }
        return firstRepeatedRequest.filter(any -> facts.has(ShardTrait.SENT_AGAIN));
    }

    /** The first arrival of the request that the finding names, either by its arrival or by the event that sent it. */
    private static Optional<Integer> ofMissingReply(Finding finding, List<HandledEvent> unanswered) {
        List<Long> named = finding.events();
        return unanswered.stream()
                .filter(arrival -> named.contains(arrival.number())
                        || named.contains(arrival.message().orElseThrow().sentEvent()))
                .flatMap(arrival -> arrival.position().stream())
                .min(Comparator.naturalOrder());
    }
}
