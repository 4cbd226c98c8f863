// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

/** How long a disk sync takes: a random time between the two limits, in microseconds. */
public record DiskModel(long syncMinMicros, long syncMaxMicros) {

    /** A fast solid-state disk. */
    public static final DiskModel FAST = new DiskModel(100, 400);
}
