// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.kv.KvClient;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A running sharded cluster, simulated or real. At first, none of its groups has joined. Methods that wait throw an
 * {@link ExperimentFailure} if a server or client fails meanwhile.
 */
interface Testbed extends AutoCloseable {
    /** A client of the store. */
    interface Client {
        /** Runs {@code action} later, on the client's event loop. */
        void submit(Consumer<KvClient> action);
    }

    List<Address> serversOf(long gid);

    /** Sends a command to the config servers, and waits for the result. */
    ConfigResult execute(ConfigCommand command);

    /** Starts new clients, which know no configuration yet. */
    List<Client> startClients(int count);

    long nowMicros();

    void await(BooleanSupplier condition);

    /** Begins to watch the devices. The result tells which one has been the busiest since, if that is known. */
    Supplier<Optional<ScaleReport.Bottleneck>> watchDevices();

    @Override
    void close();
}
