// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.grader.sim.Simulation;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Carries the greetings of {@link Membership}s in the time and over the links of a {@link Simulation}. */
public final class SimulatedGreetings {
    private static final long TIMEOUT_MICROS = 3_000_000;
    private static final int MAX_DELAY_MICROS = 20_000;

    private final Simulation simulation;
    private final Random random;
    private final BiConsumer<Address, Address> onSend;
    private final Map<Address, Membership> listening = new HashMap<>();

    /** Creates the network; {@code onSend} is told the sender and the receiver of each greeting. */
    public SimulatedGreetings(Simulation simulation, BiConsumer<Address, Address> onSend) {
        this.simulation = simulation;
        this.random = new Random(simulation.seed());
        this.onSend = onSend;
    }

    /** Lets {@code membership} listen at {@code self} until it is closed. */
    public void attach(Address self, Membership membership, Consumer<RuntimeException> onFailure) {
        listening.put(self, membership);
        membership.attach(callbacks -> new Endpoint(self, callbacks), onFailure);
    }

    private final class Endpoint implements Network {
        private final Address self;
        private final Executor callbacks;

        Endpoint(Address self, Executor callbacks) {
            this.self = self;
            this.callbacks = callbacks;
        }

        @Override
        public void greet(Greeting greeting, Consumer<Answer> onAnswer) {
            Address to = new Address(greeting.getTo());
            onSend.accept(self, to);
            simulation.after(random.nextInt(MAX_DELAY_MICROS), () -> {
                Answer answer = simulation.isCut(self, to)
                        ? NoReply.UNREACHABLE
                        : Optional.ofNullable(listening.get(to))
                                .flatMap(receiver -> receiver.replyTo(greeting))
                                .<Answer>map(Replied::new)
                                .orElse(NoReply.NOT_LISTENING);
                simulation.after(
                        answer == NoReply.UNREACHABLE ? TIMEOUT_MICROS : random.nextInt(MAX_DELAY_MICROS),
                        () -> callbacks.execute(() -> onAnswer.accept(answer)));
            });
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            simulation.after(delay.toNanos() / 1_000, () -> callbacks.execute(task));
        }

        @Override
        public Duration now() {
            return Duration.ofNanos(simulation.nowMicros() * 1_000);
        }
    }
}
