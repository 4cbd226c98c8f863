// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.check.Awaited.Purpose;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Remembers the last request for each {@link Purpose}, and what has become of it, to explain why a run is stuck. */
public final class LastRequests implements Observer {
    /** How far a request and its reply have got. Of a scripted peer, only the replies that arrive can be seen. */
    public enum Progress {
        SENT,
        LINK_CUT,
        RECEIVER_DOWN,
        RECEIVED,
        REPLY_SENT,
        REPLY_IGNORED,
        REPLY_RECEIVED
    }

    /** The last request, and the last reply that has arrived, which may belong to an earlier request. */
    public record Exchange(Message request, Progress progress, Optional<Message> reply) {}

    private final Simulation simulation;
    private final Function<Message, Optional<Purpose>> purposeOf;
    private final Map<Purpose, Exchange> exchanges = new HashMap<>();
    private final Multiset<Purpose> requestCounts = HashMultiset.create();
    private final SetMultimap<Purpose, Address> repliers = HashMultimap.create();

    private LastRequests(Simulation simulation, Function<Message, Optional<Purpose>> purposeOf) {
        this.simulation = simulation;
        this.purposeOf = purposeOf;
    }

    /** Begins to observe those requests of {@code simulation} for which {@code purposeOf} returns a purpose. */
    public static LastRequests observe(Simulation simulation, Function<Message, Optional<Purpose>> purposeOf) {
        LastRequests requests = new LastRequests(simulation, purposeOf);
        simulation.addObserver(requests);
        return requests;
    }

    /** The last exchange with this purpose; empty if there has been no such request. */
    public Optional<Exchange> of(Purpose purpose) {
        return Optional.ofNullable(exchanges.get(purpose));
    }

    /** The exchange with the latest request, among those of the handovers that match {@code filter}. */
    public Optional<Exchange> latest(Predicate<Awaited.Handover> filter) {
        return exchanges.entrySet().stream()
                .filter(each -> each.getKey() instanceof Awaited.Handover handover && filter.test(handover))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(exchange -> exchange.request.id()));
    }

    /** The number of requests with this purpose. */
    public int count(Purpose purpose) {
        return requestCounts.count(purpose);
    }

    /** The nodes whose replies to requests with this purpose have arrived. */
    public Set<Address> repliers(Purpose purpose) {
        return repliers.get(purpose);
    }

    @Override
    public void onSend(Message message) {
        purposeOf.apply(message.isReply() ? message.request() : message).ifPresent(purpose -> {
            if (!message.isReply()) {
                begin(purpose, message, progressAtStart(message));
            } else if (simulation.isScripted(message.to())) {
                onReply(purpose, message);
            } else {
                advance(purpose, message.request(), Progress.REPLY_SENT);
            }
        });
    }

    @Override
    public void onDeliver(Message message) {
        purposeOf.apply(message.isReply() ? message.request() : message).ifPresent(purpose -> {
            if (message.isReply()) {
                onReply(purpose, message);
            } else if (simulation.isScripted(message.from())) {
                begin(purpose, message, Progress.RECEIVED);
            } else {
                advance(purpose, message, Progress.RECEIVED);
            }
        });
    }

    private Progress progressAtStart(Message request) {
        boolean runs = simulation.isScripted(request.to())
                || simulation.nodes().stream().anyMatch(node -> node.address().equals(request.to()) && node.isUp());
        if (!runs) {
            return Progress.RECEIVER_DOWN;
        }
        return simulation.isCut(request.from(), request.to()) ? Progress.LINK_CUT : Progress.SENT;
    }

    private void begin(Purpose purpose, Message request, Progress progress) {
        requestCounts.add(purpose);
        exchanges.put(purpose, new Exchange(request, progress, of(purpose).flatMap(Exchange::reply)));
    }

    /** A duplicate of the request does not take its progress back. */
    private void advance(Purpose purpose, Message request, Progress progress) {
        of(purpose)
                .filter(last -> last.request.id() == request.id() && progress.compareTo(last.progress) > 0)
                .ifPresent(last -> exchanges.put(purpose, new Exchange(last.request, progress, last.reply)));
    }

    private void onReply(Purpose purpose, Message reply) {
        if (simulation.isIgnored(reply)) {
            advance(purpose, reply.request(), Progress.REPLY_IGNORED);
            return;
        }
        advance(purpose, reply.request(), Progress.REPLY_RECEIVED);
        repliers.put(purpose, reply.from());
        of(purpose)
                .filter(last -> last.progress != Progress.REPLY_RECEIVED
                        || last.request.id() == reply.request().id())
                .ifPresent(
                        last -> exchanges.put(purpose, new Exchange(last.request, last.progress, Optional.of(reply))));
    }
}
