// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.HandoverMessages.CONFIG_METHOD;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.List;

/** A config server that replies to queries immediately. */
final class ScriptedConfigServer implements Observer {
    static final Address ADDRESS = new Address("cfg1");
    private static final long REPLY_MICROS = 300;

    private final Simulation simulation;
    private final List<Config> history;
    private boolean isDown;

    /** Adds a config server to {@code simulation}; {@code history} contains all versions, and can grow. */
    ScriptedConfigServer(Simulation simulation, List<Config> history) {
        this.simulation = simulation;

        this.history = history;
        simulation.addScriptedPeer(ADDRESS).seedLinksWith("c1");
        simulation.addObserver(this);
    }

    /** While the server is down, queries are lost. */
    void setDown(boolean down) {
        isDown = down;
    }

    boolean isDown() {
        return isDown;
    }

    @Override
    public void onSend(Message message) {
        if (message.to().equals(ADDRESS) && !isDown) {
            Violation.require(
                    message.method().equals(CONFIG_METHOD),
                    Property.PROTOCOL,
                    () -> Text.of("shard-spec.unknown-receiver", message.from(), ADDRESS)
                            .breaking("4A.one-query"));
            simulation.after(
                    REPLY_MICROS,
                    () -> simulation.sendScriptedReply(message, reply(message).toByteString()));
        }
    }

    private ConfigReply reply(Message message) {
        long version =
                message.parse(ConfigRequest.parser()).getCommand().getQuery().getVersion();
        long position = version < 0 ? history.size() - 1 : version;
        return position < history.size()
                ? ConfigReply.newBuilder()
                        .setConfig(ConfigEncoding.encode(history.get((int) position)))
                        .build()
                : ConfigReply.newBuilder().setError(ErrorCode.NO_SUCH_VERSION).build();
    }
}
