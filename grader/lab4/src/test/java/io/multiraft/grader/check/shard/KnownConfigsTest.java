// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownConfigsTest {
    private static final Address CONFIG_SERVER = new Address("cfg1");
    private static final Address ADMIN = new Address("admin");
    private static final Config CONFIG = Config.initial(3);

    @Test
    void aConfigurationFromAConfigServerIsKnown() {
        assertThat(latestAfterReplyOf(CONFIG_SERVER)).contains(CONFIG);
    }

    @Test
    void aConfigurationFromAnotherServerIsIgnored() {
        assertThat(latestAfterReplyOf(new Address("g1-1"))).isEmpty();
    }

    private static Optional<Config> latestAfterReplyOf(Address server) {
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
        KnownConfigs configs = new KnownConfigs(List.of(CONFIG_SERVER), ADMIN);
        simulation.addObserver(configs);
        ConfigReply reply = ConfigReply.newBuilder()
                .setConfig(ConfigEncoding.encode(CONFIG))
                .build();
        simulation.addNode(
                server,
                report -> (context, services) ->
                        services.handle(ConfigServiceGrpc.getDoCommandMethod(), request -> reply));
        simulation
                .addScriptedPeer(ADMIN)
                .send(server, ConfigServiceGrpc.getDoCommandMethod(), ConfigRequest.getDefaultInstance());
        simulation.runUntil(1_000_000);
        return configs.latest();
    }
}
