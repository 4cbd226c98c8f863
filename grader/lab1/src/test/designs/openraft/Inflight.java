// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

/** The data that is on its way to a follower. There is at most one transfer at a time. */
sealed interface Inflight {
    record None() implements Inflight {}

    /** The entries after {@code prev}, as many of those up to {@code last} as fit into a request. */
    record Logs(LogId prev, long last, long sentAt) implements Inflight {}

    /** A snapshot that covers at least the index {@code covering}. */
    record FullSnapshot(long covering) implements Inflight {}
}
