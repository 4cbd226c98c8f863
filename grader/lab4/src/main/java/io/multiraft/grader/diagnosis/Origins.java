// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.common.collect.Lists;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A test notices only later that a node has acted too late, too often or not at all. For such a finding, this class
 * knows the position of the event in which the node has made its decision.
 */
final class Origins {
    private record Event(int position, long number, long micros) {}

    private final List<Event> events = new ArrayList<>();

    /** The Pull and Push requests that have not been refused, and so need not be sent again. */
    private final Set<MessageLite> chunkRequests = new HashSet<>();

    private Optional<Address> lastRequester = Optional.empty();
    private Optional<Integer> current = Optional.empty();
    private Optional<Integer> lastCommand = Optional.empty();
    private Optional<Integer> lastReplyToClient = Optional.empty();
    private Optional<Integer> lastResultOfClient = Optional.empty();
    private Optional<Integer> firstRepeatedRequest = Optional.empty();
    private Optional<Integer> lastSentChunk = Optional.empty();

    /** A leader that pulls can ask for a further chunk once it has installed one. */
    private Optional<Integer> lastInstalledChunk = Optional.empty();

    /** A leader that pushes can send a further chunk once it has the reply for one. */
    private Optional<Integer> lastReplyForChunk = Optional.empty();

    /** The following calls are about this event. */
    void begin(HandledEvent event, long micros) {
        current = event.position();
        current.ifPresent(position -> events.add(new Event(position, event.number(), micros)));
        for (NodeEffect effect : event.effects()) {
            if (effect instanceof NodeEffect.Traced traced && traced.event() instanceof ClientEvent.Returned) {
                lastResultOfClient = current;
            }
        }
    }

    void onReceived(Rpc rpc) {
        if (rpc.request() instanceof ShardRequest && rpc.reply().isEmpty()) {
            lastCommand = current;
        } else if (rpc.request() instanceof ShardRequest) {
            lastReplyToClient = current;
        } else if (transfersChunk(rpc) && rpc.reply().isPresent()) {
            if (rpc.error() != TransferError.OK) {
                chunkRequests.remove(rpc.request());
            } else if (!rpc.chunk().orElseThrow().getDone()) {
                lastReplyForChunk = current;
            }
        }
    }

    void onSent(Rpc rpc) {
        if (transfersChunk(rpc) && rpc.carriedChunk().isPresent()) {
            lastSentChunk = current;
        }
        if (transfersChunk(rpc) && rpc.reply().isEmpty()) {
            lastRequester = Optional.of(rpc.caller());
            if (!chunkRequests.add(rpc.request()) && firstRepeatedRequest.isEmpty()) {
                firstRepeatedRequest = current;
            }
        }
    }

    /** {@code server} has stored a chunk, and waits for more. */
    void onChunkInstalled(Address server) {
        if (lastRequester.equals(Optional.of(server))) {
            lastInstalledChunk = current;
        }
    }

    private static boolean transfersChunk(Rpc rpc) {
        return !rpc.isForwarded() && (rpc.request() instanceof PullRequest || rpc.request() instanceof PushRequest);
    }

    /** {@code unanswered} has the arrivals of the requests that still wait for a reply. */
    Optional<Integer> of(Finding finding, List<HandledEvent> unanswered) {
        return finding.facts()
                .parts()
                .flatMap(part -> of(part.key(), finding, unanswered).stream())
                .findFirst();
    }

    private Optional<Integer> of(String kind, Finding finding, List<HandledEvent> unanswered) {
        return switch (kind) {
            case "shard-spec.put-not-submitted" -> lastCommand;
            case "shard-spec.no-reply" -> ofMissingReply(finding, unanswered);
            case "shard-tests.no-reason-at-deadline" -> lastResultOfClient;
            case "kv-spec.client-withholds-result", "kv-spec.client-ignores-hint" -> lastReplyToClient;
            case "kv-spec.client-does-not-begin" -> lastNamedIn(finding).map(Event::position);
            case "kv-spec.client-misses-deadline" -> ofMissedDeadline(finding).map(Event::position);
            case "shard-tests.records-sent-again" -> firstRepeatedRequest.or(() -> lastSentChunk);
            case "shard-tests.chunks-too-slow", "shard-task.chunks-too-slow" ->
                lastInstalledChunk.or(() -> lastReplyForChunk);
            default -> Optional.empty();
        };
    }

    /** The event at the deadline. If no timer has expired then, the event in which the command could begin. */
    private Optional<Event> ofMissedDeadline(Finding finding) {
        long deadline = finding.facts().arguments().stream()
                .filter(argument -> argument.name().equals("deadlineMillis"))
                .mapToLong(argument -> TimeUnit.MILLISECONDS.toMicros((Long) argument.value()))
                .findFirst()
                .orElseThrow();
        return lastNamedIn(finding)
                .map(begin -> events.stream()
                        .filter(event -> event.micros == begin.micros + deadline)
                        .findFirst()
                        .orElse(begin));
    }

    private Optional<Event> lastNamedIn(Finding finding) {
        List<Long> named = finding.events();
        return Lists.reverse(events).stream()
                .filter(event -> named.contains(event.number))
                .findFirst();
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
