// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import java.util.Locale;

/** The experiments, in the order in which they run. */
enum Experiment {
    /** All buckets are equally popular, and each server has a machine of its own. */
    UNIFORM,
    /** A few buckets get most commands. */
    SKEWED,
    /** The groups share a fixed number of machines. */
    SHARED,
    /** A group joins under load, and leaves again. */
    JOIN;

    /** The name in options, in the names of files, and in the keys of the catalogue. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
