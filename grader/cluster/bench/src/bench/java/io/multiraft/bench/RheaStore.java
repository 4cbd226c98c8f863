// SPDX-License-Identifier: Apache-2.0
package io.multiraft.bench;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** RheaKV with a single region and its default settings: state in RocksDB, and a client that batches commands. */
public final class RheaStore {
    private static final long DEFAULT_REGION = -1;

    private RheaStore() {}

    /** Runs a server until standard input ends. Arguments: its address, all addresses, and its data directory. */
    public static void main(String[] args) throws IOException {
        RocksDBOptions database = new RocksDBOptions();
        database.setDbPath(args[2] + "/db");
        StoreEngineOptions engine = new StoreEngineOptions();
        engine.setRocksDBOptions(database);
        engine.setRaftDataPath(args[2] + "/raft");
        engine.setServerAddress(JRaftUtils.getEndPoint(args[0]));
        RheaKVStoreOptions options = options(args[1]);
        options.setStoreEngineOptions(engine);
        if (!new DefaultRheaKVStore().init(options)) {
            System.err.println("RheaKV could not be started");
            System.exit(1);
        }
        System.in.readAllBytes();
        System.exit(0);
    }

    /**
     * Connects to the servers. Returns an empty {@code Optional} if they have no leader yet.
     *
     * @return a function {@code (key, value)} that sends a put; if {@code value} is null, it sends a get instead
     */
    public static Optional<BiFunction<byte[], byte[], CompletableFuture<?>>> connect(String members, Duration timeout) {
        RheaKVStoreOptions options = options(members);
        options.setFutureTimeoutMillis(timeout.toMillis());
        RheaKVStore store = new DefaultRheaKVStore();
        store.init(options);
        try {
            store.getPlacementDriverClient().getLeader(DEFAULT_REGION, true, timeout.toMillis());
        } catch (RuntimeException e) {
            store.shutdown();
            return Optional.empty();
        }
        return Optional.of((key, value) -> value == null ? store.get(key) : store.put(key, value));
    }

    private static RheaKVStoreOptions options(String members) {
        RegionRouteTableOptions region = new RegionRouteTableOptions();
        region.setRegionId(DEFAULT_REGION);
        region.setInitialServerList(members);
        PlacementDriverOptions placement = new PlacementDriverOptions();
        placement.setFake(true);
        placement.setRegionRouteTableOptionsList(List.of(region));
        RheaKVStoreOptions options = new RheaKVStoreOptions();
        options.setPlacementDriverOptions(placement);
        options.setInitialServerList(members);
        return options;
    }
}
