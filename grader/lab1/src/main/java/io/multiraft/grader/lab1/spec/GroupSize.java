// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;

/** A reader of a story assumes that a group has three servers, unless its first event says otherwise. */
public final class GroupSize {
    private static final int USUAL = 3;

    private GroupSize() {}

    public static void recordIfUnusual(ModelBasedTest<?> test, int servers) {
        if (servers != USUAL) {
            test.record(Text.of("spec.group-size", servers));
        }
    }
}
