// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.host.HostListener;
import io.multiraft.host.server.Server;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts servers in the process of the test, so that it can choose their code freely. Stops them after the test. */
final class InProcessServers implements AfterEachCallback {
    private final Map<Address, Server> servers = new HashMap<>();

    @Override
    public void afterEach(ExtensionContext context) {
        servers.values().forEach(Server::stop);
    }

    /** Starts a server with its data below {@code folder}. The result fails if the server is refused. */
    CompletableFuture<?> start(ServerDefinition definition, Path folder) throws IOException, DataDirectoryException {
        Path data = folder.resolve(definition.identity().toString());
        Server server = Server.open(definition, data, Routes.DIRECT, HostListener.SILENT, notice -> {});
        servers.put(definition.address(), server);
        return server.start();
    }

    Server at(Address address) {
        return servers.get(address);
    }
}
