// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Remembers the last request of each node to a config server, to explain why a group lacks a configuration. */
public final class LastConfigQueries implements Observer {
    /** Much longer than the interval at which a leader polls, including the timeout of a query. */
    private static final long LONG_PAUSE_MICROS = 2_000_000;

    private final Simulation simulation;
    private final List<Address> configServers;
    private final Map<Address, Message> lastQueries = new HashMap<>();

    /** Creates an observer for {@code simulation}. The caller must add it to the simulation. */
    public LastConfigQueries(Simulation simulation, List<Address> configServers) {
        this.simulation = simulation;
        this.configServers = configServers;
    }

    @Override
    public void onSend(Message message) {
        if (!message.isReply() && configServers.contains(message.to())) {
            lastQueries.put(message.from(), message);
        }
    }

    /**
     * Says why the group of {@code servers} cannot have received a new configuration, in a sentence.
     * Returns an empty text if the group polls regularly and can reach the config servers.
     */
    public Text explainDelay(List<Address> servers) {
        if (servers.stream().allMatch(this::isCutOff)) {
            return Text.of("shard.cut-off");
        }
        Optional<Message> last = servers.stream()
                .map(lastQueries::get)
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(Message::sentMicros));
        long sinceMicros = last.map(Message::sentMicros).orElse(0L);
        return simulation.nowMicros() - sinceMicros < LONG_PAUSE_MICROS
                ? Text.EMPTY
                : Text.of("shard.no-queries", String.format(Locale.ROOT, "%.3f", sinceMicros / 1e6));
    }

    private boolean isCutOff(Address server) {
        return configServers.stream().allMatch(configServer -> simulation.isCut(server, configServer));
    }
}
