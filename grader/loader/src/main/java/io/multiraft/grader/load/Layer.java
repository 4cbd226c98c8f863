// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A part of the system whose implementation can be chosen separately. */
public enum Layer {
    /** The Raft consensus protocol. */
    RAFT("lab1", "lab1-raft", "raft"),
    /** The replicated service and the key-value store. */
    KV("lab2", "lab2-kv", "kv"),
    /** The client of the key-value store. */
    KV_CLIENT("lab2", "lab2-kv", "client"),
    /** The config server. */
    CONFIG("lab3", "lab3-configserver", "config"),
    /** The sharded service: ownership and transfer of buckets. */
    SHARD("lab4", "lab4-shardkv", "shard"),
    /** The client of the sharded key-value store. */
    SHARD_CLIENT("lab4", "lab4-shardkv", "client");

    private final String lab;
    private final String module;
    private final String label;

    Layer(String lab, String module, String label) {
        this.lab = lab;
        this.module = module;
        this.label = label;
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

    /** Whether the layer is written in {@code labName}. */
    public boolean belongsTo(String labName) {
        return lab.equals(labName);
    }

    /** The layers that the tests of {@code lab} use, lowest first: its own and the server layers of earlier labs. It is public for instructors' tests; the grader asks the lab's description. */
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
