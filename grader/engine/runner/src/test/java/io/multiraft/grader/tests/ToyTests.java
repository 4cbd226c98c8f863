// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

/** The graded tests of this module's {@code lab.toml}. */
class ToyTests {
    @Graded(step = "1A", points = 1, title = "a")
    void first(Trial trial) {}

    @Graded(step = "1X", points = 1, title = "x")
    void extra(Trial trial) {}

    @Graded(step = "1B", points = 1, title = "b")
    void last(Trial trial) {}
}
