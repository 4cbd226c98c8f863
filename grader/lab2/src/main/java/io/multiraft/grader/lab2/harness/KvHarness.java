// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.CreatedObjects;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.StateReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Creates servers of the key-value store from the implementations under test. They report each applied entry. */
public final class KvHarness {

    /**
     * Report by which the states of all servers are compared. {@code number} is a hash over a part of the state, here
     * the values of some keys; {@code detail} is the applied index.
     */
    public static final String STATE = "state";

    /** The keys that randomized tests use. The hash in {@link #STATE} covers these keys and {@link #SCENARIO_KEYS}. */
    public static final List<String> KEYS = List.of("a0", "a1", "m0", "m1", "m2", "m3", "AaAa", "BBBB", "");

    private static final List<String> SCENARIO_KEYS = List.of("k", "x", "gone", "kept");

    private static final List<KvCommand> GETS = Stream.concat(KEYS.stream(), SCENARIO_KEYS.stream())
            .map(key -> KvCommands.command(Operation.GET, key, ""))
            .toList();

    /** Number of entries between two {@link #STATE} reports. */
    private static final long REPORT_INTERVAL = 4;

    /** Report that the service has got a read index, to execute a read without a log entry. */
    public static final String READ_INDEX = "readIndex";

    private KvHarness() {}

    /** Returns a factory for servers. */
    public static NodeRuntime.NodeFactory serverFactory(
            Implementations implementations, List<Address> members, ServiceOptions options, KvLimits limits) {
        return serverFactories(implementations, members, limits).apply(options);
    }

    /** The same for servers with different options. */
    public static Function<ServiceOptions, NodeRuntime.NodeFactory> serverFactories(
            Implementations implementations, List<Address> members, KvLimits limits) {
        ReplyHashes hashes = new ReplyHashes();
        return options -> report -> {
            Application<KvCommand> store = implementations.kvStore().create(limits);
            StateProbe probe = new StateProbe(store, report, hashes);
            ChangeRecorder changes = new ChangeRecorder(report);
            InstrumentedRaftFactory raft = new InstrumentedRaftFactory(
                    implementations.raft(), KvServiceGrpc.SERVICE_NAME, report, changes, probe::afterChange);
            ReplicatedService service =
                    implementations.service().create(raft, members, changes.observe(store), options);
            probe.service = service;
            showStore(implementations, () -> service.state());
            return new KvServer(service);
        };
    }

    /** Lets pages show the values in {@code state}, which belongs to the server that is booting. */
    public static void showStore(Implementations implementations, Supplier<StateReader> state) {
        CreatedObjects.add(new ShownState.OfStore(state, (view, key) -> {
            // not the server's own store, which may have a cache
            Application<KvCommand> store = implementations.kvStore().create(KvLimits.DEFAULT);
            store.stateReplaced(view);
            return store.execute(KvCommands.command(Operation.GET, key, ByteString.EMPTY), new ReadOnlyState(view))
                    .reply();
        }));
    }

    /**
     * Reports {@link #STATE}. Reads the keys with Gets, so the storage format of the store does not matter. The Gets
     * are executed like commands from the log, because the store supports that in every step of the lab.
     */
    private static final class StateProbe {
        private final Application<KvCommand> store;
        private final Consumer<NodeEffect> report;
        private final ReplyHashes hashes;
        private ReplicatedService service;

        StateProbe(Application<KvCommand> store, Consumer<NodeEffect> report, ReplyHashes hashes) {
            this.hashes = hashes;
            this.store = store;
            this.report = report;
        }

        void afterChange(long index) {
            if (index % REPORT_INTERVAL != 0) {
                return;
            }
            List<ByteString> replies = new ArrayList<>(GETS.size());
            for (KvCommand get : GETS) {
                replies.add(ChangeRecorder.probe(store, get, service.state()));
            }
            report.accept(new NodeEffect.Report(STATE, hashes.of(replies), index));
        }
    }

    /** Hashes the replies to {@link #GETS}. Servers pass through the same states, so it keeps the latest results. */
    private static final class ReplyHashes {
        private static final int KEPT = 4;

        private record Known(List<ByteString> replies, long hash) {}

        private final Deque<Known> latest = new ArrayDeque<>();

        long of(List<ByteString> replies) {
            for (Known known : latest) {
                if (known.replies().equals(replies)) {
                    return known.hash();
                }
            }
            long hash = 0;
            for (ByteString reply : replies) {
                hash = SimRandom.mix(hash, reply.toStringUtf8());
            }
            if (latest.size() == KEPT) {
                latest.removeLast();
            }
            latest.addFirst(new Known(replies, hash));
            return hash;
        }
    }
}
