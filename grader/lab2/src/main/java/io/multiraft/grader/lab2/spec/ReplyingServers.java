// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Scripted servers that choose their reply as soon as a client sends a request, and send it after a fixed delay. */
public final class ReplyingServers implements Observer {
    private final Simulation simulation;
    private final long delayMicros;
    private final Function<Message, Optional<KvReply>> replyTo;
    private final Map<Address, ScriptedPeer> peers = new HashMap<>();

    private ReplyingServers(Simulation simulation, long delayMicros, Function<Message, Optional<KvReply>> replyTo) {
        this.simulation = simulation;
        this.delayMicros = delayMicros;
        this.replyTo = replyTo;
    }

    /** Adds the servers. {@code replyTo} is called once for each request, and is empty if the server stays silent. */
    public static void addTo(
            Simulation simulation,
            List<Address> addresses,
            long delayMicros,
            Function<Message, Optional<KvReply>> replyTo) {
        ReplyingServers servers = new ReplyingServers(simulation, delayMicros, replyTo);
        simulation.addObserver(servers);
        addresses.forEach(address -> servers.peers.put(address, simulation.addScriptedPeer(address)));
    }

    @Override
    public void onSend(Message request) {
        ScriptedPeer server = peers.get(request.to());
        if (server != null) {
            replyTo.apply(request)
                    .ifPresent(reply -> simulation.after(
                            delayMicros, () -> server.reply(new ScriptedPeer.Incoming<>(request, null), reply)));
        }
    }
}
