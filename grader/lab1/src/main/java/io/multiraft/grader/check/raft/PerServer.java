// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What an oracle knows about each server. A group is small, so a linear search is faster than a hash table. */
final class PerServer<T> {
    private final Supplier<T> initial;
    private final List<T> values = new ArrayList<>();
    private Address[] servers = {};
    private int[] hashes = {};

    PerServer(Supplier<T> initial) {
        this.initial = initial;
    }

    /** The value of {@code server}; it is created at the first call. */
    T of(Address server) {
        int hash = server.hashCode();
        for (int i = 0; i < servers.length; i++) {
            if (hashes[i] == hash && servers[i].equals(server)) {
                return values.get(i);
            }
        }
        return add(server);
    }

    /** Those of the servers seen so far whose value meets {@code condition}. */
    List<Address> matching(Predicate<T> condition) {
        return Arrays.stream(servers)
                .filter(server -> condition.test(of(server)))
                .toList();
    }

    private T add(Address server) {
        T value = initial.get();
        servers = Arrays.copyOf(servers, servers.length + 1);
        servers[values.size()] = server;
        hashes = Arrays.copyOf(hashes, servers.length);
        hashes[values.size()] = server.hashCode();
        values.add(value);
        return value;
    }
}
