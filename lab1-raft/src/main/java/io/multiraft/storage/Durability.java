// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

/** When a write must be on disk. */
public enum Durability {
    /**
     * The write is on disk before the messages of the same event are sent, except for calls with the option
     * {@code beforeFsync}. For state that other nodes rely on, such as votes and log entries.
     */
    DURABLE,
    /**
     * Messages do not wait for the write. It reaches the disk together with the next durable write, or after a short
     * time if there is none. For state that can be rebuilt, for example from the log. After a crash, the latest relaxed
     * writes may be lost, but none that precede a durable write that survived.
     */
    RELAXED
}
