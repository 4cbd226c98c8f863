// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import org.junit.jupiter.api.Disabled;

/** The graded tests of this module's {@code lab.toml}. */
@Disabled("only their annotations are read")
class ToyTests {
    @Graded(step = "1A", points = 1, title = "a")
    void first(Trial trial) {}

    @Graded(step = "1X", points = 1, title = "x")
    void extra(Trial trial) {}

    @Graded(step = "1B", points = 1, title = "b")
    void last(Trial trial) {}
}
