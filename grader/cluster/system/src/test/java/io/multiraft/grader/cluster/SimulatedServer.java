// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.host.rpc.Identity;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.server.SimulatedHosts;
import io.multiraft.host.storage.IdentityRecord;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.node.Address;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/** A server in the simulator: its command line, and the data directories that a user may give it. */
final class SimulatedServer {
    final Address address;
    private final SimulatedHosts hosts;
    private final Random random;
    private final Supplier<ServerDefinition> definition;
    private final VolatileStorage ownDisk;
    private VolatileStorage disk;
    private Optional<String> refusal = Optional.empty();

    SimulatedServer(Address address, SimulatedHosts hosts, Random random, Supplier<ServerDefinition> definition) {
        this.address = address;
        this.hosts = hosts;
        this.random = random;
        this.definition = definition;
        ownDisk = emptyDisk();
        disk = ownDisk;
    }

    /** The id of a directory would otherwise not follow from the seed. */
    private VolatileStorage emptyDisk() {
        VolatileStorage empty = new VolatileStorage();
        IdentityRecord.write(
                empty,
                Identity.newBuilder()
                        .setDirectory(Long.toHexString(random.nextLong()))
                        .build());
        return empty;
    }

    /** Gives the server the identity that a directory from before format 6 gets. */
    void migrate() {
        IdentityRecord.write(
                disk,
                identity().toBuilder()
                        .setCluster(identity().getDirectory())
                        .setMigrated(true)
                        .build());
    }

    void start() {
        start(false);
    }

    /** Starts the server unless it runs. It may be refused only if it lacks its own directory, or was never admitted. */
    void start(boolean firstStart) {
        if (!isRunning()) {
            refusal = Optional.empty();
            hosts.start(definition.get().withFirstStart(firstStart), disk, reason -> {
                refusal = Optional.of(reason);
                if (isIntact()) {
                    throw new AssertionError(address + " is refused with its own directory: " + reason);
                }
            });
        }
    }

    void stop() {
        hosts.stop(address);
    }

    void wipe() {
        stop();
        disk = emptyDisk();
    }

    /** Changes the stored data without the server's knowledge. */
    void tamper(WriteBatch batch) {
        disk.write(Durability.DURABLE, batch);
    }

    MemoryStorage.Image backUp() {
        return disk.image();
    }

    void restore(MemoryStorage.Image backup) {
        wipe();
        backup.toMap()
                .forEach((keyspace, records) -> records.forEach(
                        (key, value) -> disk.write(Durability.DURABLE, WriteBatch.put(keyspace, key, value))));
    }

    void putOwnDirectoryBack() {
        if (!hasOwnDirectory()) {
            stop();
            disk = ownDisk;
        }
    }

    boolean hasOwnDirectory() {
        return disk.equals(ownDisk);
    }

    boolean isAdmitted() {
        return !identity().getCluster().isEmpty();
    }

    boolean isIntact() {
        return hasOwnDirectory() && isAdmitted();
    }

    boolean isRunning() {
        return hosts.isRunning(address);
    }

    Identity identity() {
        return IdentityRecord.readOrCreate(disk);
    }

    Identity ownIdentity() {
        return IdentityRecord.readOrCreate(ownDisk);
    }

    /** Why the server was refused after its latest start. */
    Optional<String> refusal() {
        return refusal;
    }

    @Override
    public String toString() {
        return address.text();
    }
}
