// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.config.ConfigFactory;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.raft.RaftFactory;
import io.multiraft.service.ServiceFactory;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardFactory;
import io.multiraft.txn.TxnFactory;
import io.multiraft.warmup.WarmUp;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A part of the system whose implementation can be chosen separately. */
public enum Layer {
    /** The Raft consensus protocol. */
    RAFT("lab1", "1A", "lab1-raft", "raft", RaftFactory.class),
    /** The replicated service and the key-value store. */
    KV("lab2", "2A", "lab2-kv", "kv", ServiceFactory.class, KvStoreFactory.class),
    /** The client of the key-value store. */
    KV_CLIENT("lab2", "2B", "lab2-kv", "client", KvClientFactory.class),
    /** The config server. */
    CONFIG("lab3", "3A", "lab3-configserver", "config", ConfigFactory.class),
    /** The sharded service: ownership and transfer of buckets. */
    SHARD("lab4", "4A", "lab4-shardkv", "shard", ShardFactory.class),
    /** The client of the sharded key-value store. */
    SHARD_CLIENT("lab4", "4A", "lab4-shardkv", "client", ShardClientFactory.class);

    private final String lab;
    private final String firstStep;
    private final String module;
    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<Class<?>> factories;

    Layer(String lab, String firstStep, String module, String label, Class<?>... factories) {
        this.lab = lab;
        this.firstStep = firstStep;
        this.module = module;
        this.label = label;
        this.factories = List.of(factories);
    }

    /** The lab in which the layer is written, for example {@code lab1}; also the last part of its package name. */
    public String lab() {
        return lab;
    }

    /** Maven module of the student's code. */
    public String module() {
        return module;
    }

    /** Name of the layer in options and reports. The clients of both stores share one label. */
    public String label() {
        return label;
    }

    /** The interfaces that an implementation of the layer provides. */
    public List<Class<?>> factories() {
        return factories;
    }

    /** All interfaces through which the given code reaches the code of a lab, including the optional ones. */
    static List<Class<?>> allFactories() {
        List<Class<?>> all = new ArrayList<>(List.of(WarmUp.class, TxnFactory.class));
        for (Layer layer : values()) {
            all.addAll(layer.factories);
        }
        return all;
    }

    /** The layer that provides {@code factory}. */
    static Layer providing(Class<?> factory) {
        if (factory == WarmUp.class) {
            return RAFT; // its package may contain the warm-up, but need not
        }
        if (factory == TxnFactory.class) {
            return SHARD; // optional as well
        }
        return Stream.of(values())
                .filter(layer -> layer.factories.contains(factory))
                .findFirst()
                .orElseThrow();
    }

    /** The step in which students write {@code factory}, which is not an optional one of lab 4. */
    static String stepOf(Class<?> factory) {
        return factory == WarmUp.class ? "0A" : providing(factory).firstStep;
    }

    /** Whether the layer is written in {@code labName}. */
    public boolean belongsTo(String labName) {
        return lab.equals(labName);
    }

    /**
     * The layers that the tests of {@code lab} use, lowest first: its own and the server layers of earlier labs. It is
     * public for instructors' tests; the grader asks the lab's description.
     */
    public static List<Layer> usedBy(String lab) {
        return Stream.of(values())
                .filter(layer -> layer.belongsTo(lab) || (layer.lab.compareTo(lab) < 0 && !layer.isClient()))
                .toList();
    }

    /** The first layer that is written in {@code lab}. */
    public static Layer firstOf(String lab) {
        return Stream.of(values())
                .filter(layer -> layer.belongsTo(lab))
                .findFirst()
                .orElseThrow();
    }

    private boolean isClient() {
        return label.equals("client");
    }

    /** The system property that chooses the implementation of this layer, for example {@code lab.raft}. */
    public String systemProperty() {
        return "lab." + label.toLowerCase(Locale.ROOT);
    }
}
