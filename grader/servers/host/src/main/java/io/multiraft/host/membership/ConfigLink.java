// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What the host of a shard server needs to know about the config servers. Used only on the node's event loop. */
public final class ConfigLink {
    /** Only leaders send queries. A failure that is older than this was that of a former leader. */
    private static final long FAILURE_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final long gid;
    private final List<Address> servers;
    private long firstVersion;
    private boolean hasJoined;
    private boolean awaitsRegistration;
    private List<Address> listedAddresses = List.of();
    private Optional<String> failure = Optional.empty();
    private long failureNanos;

    /** Creates the link of a member of the group {@code gid}, which was told about the config {@code servers}. */
    public ConfigLink(long gid, List<Address> servers) {
        this.gid = gid;
        this.servers = List.copyOf(servers);
    }

    /** A query had a result; {@code containsGroup} says whether that was a configuration with this server's group. */
    public void recordResult(boolean containsGroup) {
        hasJoined |= containsGroup;
        failure = Optional.empty();
    }

    /** A configuration lists this server's group with {@code addresses}, which need not be what its members call themselves. */
    public void recordListedAddresses(List<Address> addresses) {
        listedAddresses = addresses;
    }

    List<String> listedAddresses() {
        return listedAddresses.stream().map(Address::text).toList();
    }

    /** A query had no result. */
    public void recordFailure(String reason) {
        failure = failure().or(() -> Optional.of(reason));
        failureNanos = System.nanoTime();
    }

    /** In configurations before this version, the gid stands for an earlier group, whose directories are lost. */
    public long firstVersion() {
        return firstVersion;
    }

    void setFirstVersion(long version) {
        firstVersion = version;
    }

    /**
     * Whether the config servers may not have stored the group's directories yet. The group must not take buckets until
     * then: if it lost its directories, empty servers would be accepted in its place.
     */
    public boolean awaitsRegistration() {
        return awaitsRegistration;
    }

    void setAwaitsRegistration(boolean awaits) {
        awaitsRegistration = awaits;
    }

    long gid() {
        return gid;
    }

    /** The config servers that the server was told about. */
    public List<Address> servers() {
        return servers;
    }

    boolean hasJoined() {
        return hasJoined;
    }

    /** Why the queries began to fail, if they still do. */
    Optional<String> failure() {
        return failure.filter(reason -> System.nanoTime() - failureNanos < FAILURE_LIFETIME_NANOS);
    }
}
