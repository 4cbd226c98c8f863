// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Scripted servers that choose their reply as soon as a client sends a request, and send it after a fixed delay. */
public final class ReplyingServers {
    private ReplyingServers() {}

    /** Adds the servers. {@code replyTo} is called once for each request, and is empty if the server stays silent. */
    public static void addTo(
            Simulation simulation,
            List<Address> addresses,
            long delayMicros,
            Function<Message, Optional<KvReply>> replyTo) {
        addresses.forEach(simulation::addScriptedPeer);
        simulation.addObserver(new Observer() {
            @Override
            public void onSend(Message request) {
                if (addresses.contains(request.to())) {
                    replyTo.apply(request)
                            .ifPresent(reply -> simulation.after(
                                    delayMicros, () -> simulation.sendScriptedReply(request, reply.toByteString())));
                }
            }
        });
    }
}
