// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The simulated network. Decides whether a message is delivered, how often, and after which delay. */
final class SimNetwork {

    /** Schedules the delivery of a message, or of a copy of it. */
    @FunctionalInterface
    interface DeliveryScheduler {
        void deliverAfter(long delayMicros, Message message, LinkState link);
    }

    /** One direction of the link between two nodes. */
    static final class LinkState {
        final long seed;
        long sentCount;
        int cutCount;

        /** The other direction; null until a reply has used it. */
        LinkState reverse;

        LinkState(long seed) {
            this.seed = seed;
        }

        boolean isCut() {
            return cutCount > 0;
        }
    }

    /** An active {@link Effect.Delay}. */
    private static final class MessageInterceptor {
        final Set<Address> from;
        final Set<Address> to;
        final Effect.Delay effect;
        int remaining;

        MessageInterceptor(Set<Address> from, Set<Address> to, Effect.Delay effect) {
            this.from = from;
            this.to = to;
            this.effect = effect;
            this.remaining = effect.count();
        }

        boolean matches(Message message) {
            return remaining > 0
                    && message.isReply() == effect.replies()
                    && message.methodName().equals(effect.method())
                    && from.contains(message.from())
                    && to.contains(message.to());
        }
    }

    private final long seed;
    private final NetworkModel base;
    private final DeliveryScheduler scheduler;
    private final Map<Address, Map<Address, LinkState>> links = new HashMap<>();
    private final Map<Address, String> seedWords = new HashMap<>();
    private final List<MessageInterceptor> interceptors = new ArrayList<>();
    private final List<Effect.UnreliableNetwork> activeFaults = new ArrayList<>();
    private NetworkModel current;

    SimNetwork(long seed, NetworkModel base, DeliveryScheduler scheduler) {
        this.scheduler = scheduler;
        this.seed = seed;
        this.base = base;
        this.current = base;
    }

    void cut(Address from, Address to) {
        link(from, to).cutCount++;
    }

    void heal(Address from, Address to) {
        LinkState link = link(from, to);
        link.cutCount = Math.max(0, link.cutCount - 1);
    }

    boolean isCut(Address from, Address to) {
        return link(from, to).isCut();
    }

    private LinkState link(Address from, Address to) {
        Map<Address, LinkState> outgoing = links.get(from);
        if (outgoing == null) {
            outgoing = new HashMap<>();
            links.put(from, outgoing);
        }
        LinkState state = outgoing.get(to);
        if (state == null) {
            long linkSeed = SimRandom.mix(
                    SimRandom.mix(SimRandom.mix(seed, 0x4C494E4B), seedWords.getOrDefault(from, from.text())),
                    seedWords.getOrDefault(to, to.text()));
            state = new LinkState(linkSeed);
            outgoing.put(to, state);
        }
        return state;
    }

    /** Begins {@code effect}. Returns the action that ends it. */
    Runnable intercept(Set<Address> from, Set<Address> to, Effect.Delay effect) {
        MessageInterceptor interceptor = new MessageInterceptor(new HashSet<>(from), new HashSet<>(to), effect);
        interceptors.add(interceptor);
        return () -> interceptors.remove(interceptor);
    }

    void begin(Effect.UnreliableNetwork fault) {
        activeFaults.add(fault);
        current = base.withFault(fault);
    }

    void end(Effect.UnreliableNetwork fault) {
        activeFaults.remove(fault);
        current = activeFaults.isEmpty() ? base : base.withFault(activeFaults.getLast());
    }

    /** Ends all faults of the network. From now on each message is delivered exactly once, after a short delay. */
    void becomeReliable() {
        links.values().forEach(outgoing -> outgoing.values().forEach(link -> link.cutCount = 0));
        endRandomFaults();
    }

    /** Ends all faults except the cuts of links. */
    void endRandomFaults() {
        interceptors.clear();
        activeFaults.clear();
        current = new NetworkModel(base.delayMinMicros(), Math.min(base.delayMaxMicros(), 5_000), 0, 0, 0, 0);
    }

    private LinkState linkOf(Message message) {
        LinkState forward = message.isReply() ? message.request().link : null;
        if (forward == null) {
            return link(message.from(), message.to());
        } else if (forward.reverse == null) {
            forward.reverse = link(message.from(), message.to());
        }
        return forward.reverse;
    }

    void send(Message message) {
        LinkState link = linkOf(message);
        message.link = link;
        if (link.isCut()) {
            return;
        }
        SimRandom random = SimRandom.of(link.seed, ++link.sentCount);
        long delay = delay(random);
        MessageInterceptor interceptor = interceptorFor(message);
        if (interceptor != null) {
            interceptor.remaining--;
            scheduler.deliverAfter(interceptor.effect.delayMicros() + delay, message, link);
            if (!interceptor.effect.duplicates()) {
                return;
            }
        } else if (random.chancePermille(current.lossPermille())) {
            return;
        }
        scheduler.deliverAfter(delay, message, link);
        if (random.chancePermille(current.duplicatePermille())) {
            scheduler.deliverAfter(delay + delay(random), message, link);
        }
    }

    private MessageInterceptor interceptorFor(Message message) {
        if (interceptors.isEmpty()) {
            return null;
        }
        for (MessageInterceptor interceptor : interceptors) {
            if (interceptor.matches(message)) {
                return interceptor;
            }
        }
        return null;
    }

    private long delay(SimRandom random) {
        if (random.chancePermille(current.slowPermille())) {
            return random.nextLong(current.delayMinMicros(), current.slowMaxMicros() + 1);
        }
        return random.nextLong(current.delayMinMicros(), current.delayMaxMicros() + 1);
    }

    /** See {@link ScriptedPeer#seedLinksWith}. */
    void seedLinksWith(Address node, String word) {
        seedWords.put(node, word);
    }
}
