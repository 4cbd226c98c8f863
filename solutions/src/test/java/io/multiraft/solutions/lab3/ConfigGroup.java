// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.ConfigServer;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.solutions.SimulatedProcesses;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.solutions.lab2.ReplicaFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The config servers {@code c1}, {@code c2}, … and a client in virtual time, see {@link SimulatedProcesses}. */
final class ConfigGroup {
    private static final Address CLIENT = new Address("client");

    private final List<Address> addresses;
    private final int nBuckets;
    private final ServiceOptions options;
    private final SimulatedProcesses processes = new SimulatedProcesses(0);
    private final Map<Address, ReplicatedService> services = new HashMap<>();
    private final RetryingConfigClient client;

    /** Creates and starts {@code size} servers and a client. */
    ConfigGroup(int size, int nBuckets, ServiceOptions options) {
        this.addresses =
                IntStream.rangeClosed(1, size).mapToObj(ConfigGroup::address).toList();
        this.nBuckets = nBuckets;
        this.options = options;
        this.client = new RetryingConfigClient(addresses, ConfigClientOptions.DEFAULT);
        addresses.forEach(address -> {
            processes.add(address, () -> createServer(address));
            processes.boot(address);
        });
        processes.add(CLIENT, () -> client);
        processes.boot(CLIENT);
    }

    private static Address address(int number) {
        return new Address("c" + number);
    }

    private Node createServer(Address address) {
        ReplicatedService service = new ReplicaFactory()
                .create(new RaftNodeFactory(), addresses, new ConfigApplicationFactory().create(nBuckets), options);
        services.put(address, service);
        return new ConfigServer(service, nBuckets);
    }

    /** Lets the client execute a command, and runs the simulation until there is a result. */
    ConfigResult execute(ConfigCommand command) {
        List<ConfigResult> results = new ArrayList<>();
        processes.execute(CLIENT, () -> client.execute(command, results::add));
        processes.runUntil(() -> !results.isEmpty());
        return results.get(0);
    }

    /** Drops the next {@code count} replies to the client. */
    void dropReplies(int count) {
        int[] remaining = {count};
        processes.delayMessages((from, to) -> to.equals(CLIENT) && remaining[0]-- > 0 ? List.of() : List.of(1_000L));
    }

    void runFor(long millis) {
        processes.run(millis);
    }

    void crash(int number) {
        processes.crash(address(number));
    }

    void boot(int number) {
        processes.boot(address(number));
    }

    /** The server number of the running leader with the highest term. */
    int leader() {
        return IntStream.rangeClosed(1, addresses.size())
                .filter(number -> processes.isRunning(address(number)))
                .filter(number -> status(number).role() == Role.LEADER)
                .boxed()
                .max(Comparator.comparing(number -> status(number).term()))
                .orElseThrow();
    }

    RaftStatus status(int number) {
        return services.get(address(number)).status();
    }

    /** All records of a server's state machine. */
    Map<ByteString, ByteString> data(int number) {
        return processes.storage(address(number)).toMap().get("data");
    }
}
