// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The network of a system: a {@link Link} from each server to each other one, and from the clients to each server. */
final class Links implements AutoCloseable {
    /** Name of the endpoint that all clients share. */
    static final String CLIENTS = "clients";

    private record Endpoints(String from, String to) {}

    private final Map<Endpoints, Link> links = new HashMap<>();

    /** The faults of a direction affect the requests of one link and the replies of the opposite one. */
    private final Map<Endpoints, LinkFaults> faults = new ConcurrentHashMap<>();

    /** Opens all links; {@link #setServerPort} connects them to the servers. */
    Links(List<String> servers) {
        for (String to : servers) {
            add(CLIENTS, to);
            servers.stream().filter(from -> !from.equals(to)).forEach(from -> add(from, to));
        }
    }

    private void add(String from, String to) {
        links.put(new Endpoints(from, to), new Link(from + "-" + to, faultsOf(from, to), faultsOf(to, from)));
    }

    /** The address to which {@code from} connects in order to reach {@code to}. */
    Address proxyAddress(String from, String to) {
        return new Address("127.0.0.1:" + links.get(new Endpoints(from, to)).port());
    }

    /** Makes all links to {@code server} forward new connections to {@code port}. */
    void setServerPort(String server, int port) {
        links.forEach((endpoints, link) -> {
            if (endpoints.to().equals(server)) {
                link.setTargetPort(port);
            }
        });
    }

    /** Blocks all data in this direction, both requests and replies, until {@code fault} is healed. */
    void cut(String from, String to, Object fault) {
        delay(from, to, fault, LinkFaults.UNTIL_HEALED);
    }

    /**
     * Delays all data in this direction, both requests and replies, by at least {@code millis}, until {@code fault} is
     * healed.
     */
    void delay(String from, String to, Object fault, long millis) {
        faultsOf(from, to).delay(fault, millis);
    }

    private LinkFaults faultsOf(String from, String to) {
        return faults.computeIfAbsent(new Endpoints(from, to), direction -> new LinkFaults());
    }

    /** Removes {@code fault} from all links. */
    void heal(Object fault) {
        faults.values().forEach(direction -> direction.heal(fault));
    }

    /** The bytes that have passed between two disjoint sets of servers. */
    long bytesBetween(List<String> some, List<String> others) {
        long bytes = 0;
        for (String one : some) {
            for (String other : others) {
                bytes += links.get(new Endpoints(one, other)).relayedBytes();
                bytes += links.get(new Endpoints(other, one)).relayedBytes();
            }
        }
        return bytes;
    }

    /** Removes all faults. */
    void healAll() {
        faults.values().forEach(LinkFaults::healAll);
    }

    /** Closes all connections between two endpoints; data in flight is lost. */
    void reset(String one, String other) {
        links.forEach((endpoints, link) -> {
            if (endpoints.equals(new Endpoints(one, other)) || endpoints.equals(new Endpoints(other, one))) {
                link.reset();
            }
        });
    }

    @Override
    public void close() {
        links.values().forEach(Link::close);
    }
}
