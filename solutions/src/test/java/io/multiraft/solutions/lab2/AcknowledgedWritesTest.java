// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.HostLimits;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.host.transport.TransportLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every write is synced to disk on a majority of servers before the client gets its result. */
class AcknowledgedWritesTest {
    private static final int CLIENTS = 8;
    private static final int WRITES_PER_CLIENT = 10;

    @TempDir
    Path folder;

    private final SyncTrackingStorage[] disks = new SyncTrackingStorage[RealKvCluster.SERVERS];
    private final AtomicLong lastToken = new AtomicLong();
    private final List<String> unsyncedWrites = Collections.synchronizedList(new ArrayList<>());

    @Test
    void everyAcknowledgedWriteIsSyncedOnAMajorityEvenIfAServerCrashes() throws Exception {
        try (RealKvCluster cluster =
                new RealKvCluster(number -> openDisk(number, false), HostLimits.DEFAULT, CLIENTS)) {
            assertThat(writeFromAllClients(cluster)).isEqualTo(CLIENTS * WRITES_PER_CLIENT);
            for (int number = 0; number < RealKvCluster.SERVERS; number++) {
                cluster.halt(number);
                assertThat(writeFromAllClients(cluster)).isEqualTo(CLIENTS * WRITES_PER_CLIENT);
                cluster.restart(number, openDisk(number, false));
            }
            assertThat(cluster.failures()).isEmpty();
        }
        assertThat(unsyncedWrites).isEmpty();
    }

    /** Shows that the check works: it detects a storage engine that executes durable writes as relaxed ones. */
    @Test
    void aStorageEngineThatIgnoresDurabilityIsDetected() throws Exception {
        HostLimits neverSync = new HostLimits(
                1_024, 4 << 20, Duration.ofHours(1), Integer.MAX_VALUE, 1_000, Duration.ZERO, TransportLimits.DEFAULT);
        try (RealKvCluster cluster = new RealKvCluster(number -> openDisk(number, true), neverSync, CLIENTS)) {
            assertThat(writeFromAllClients(cluster)).isEqualTo(CLIENTS * WRITES_PER_CLIENT);
        }
        assertThat(unsyncedWrites).hasSize(CLIENTS * WRITES_PER_CLIENT);
    }

    private SyncTrackingStorage openDisk(int number, boolean ignoresDurability) throws Exception {
        Path path = folder.resolve("server-" + number);
        NodeIdentity identity = new NodeIdentity("kv", Integer.toString(number));
        disks[number] = new SyncTrackingStorage(LevelDbStorage.open(path, identity, notice -> {}), ignoresDurability);
        return disks[number];
    }

    /** Writes with all clients concurrently. Returns the number of acknowledged writes. */
    private long writeFromAllClients(RealKvCluster cluster) throws Exception {
        AtomicLong acknowledged = new AtomicLong();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            all.add(writeRemaining(cluster, client, WRITES_PER_CLIENT, acknowledged));
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(120, SECONDS);
        return acknowledged.get();
    }

    private CompletableFuture<Void> writeRemaining(
            RealKvCluster cluster, int client, int remaining, AtomicLong acknowledged) {
        if (remaining == 0) {
            return CompletableFuture.completedFuture(null);
        }
        String token = SyncTrackingStorage.token(lastToken.incrementAndGet());
        return cluster.execute(client, Operation.APPEND, "key-" + client, token)
                .thenAccept(result -> checkIsSynced(token, result, acknowledged))
                .thenComposeAsync(done -> writeRemaining(cluster, client, remaining - 1, acknowledged));
    }

    /** Called as soon as a write has a result, before a later sync can hide that the write was not on disk. */
    private void checkIsSynced(String token, KvResult result, AtomicLong acknowledged) {
        if (result instanceof KvResult.Done) {
            acknowledged.incrementAndGet();
            int syncedServers = 0;
            for (SyncTrackingStorage disk : disks) {
                syncedServers += disk.isSynced(token) ? 1 : 0;
            }
            if (syncedServers <= RealKvCluster.SERVERS / 2) {
                unsyncedWrites.add(token + " is synced on " + syncedServers + " servers");
            }
        }
    }
}
