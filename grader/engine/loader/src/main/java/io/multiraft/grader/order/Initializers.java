// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import io.multiraft.grader.sim.OrderSeed;

/** Rewritten code reports its static initialisers here, because their results must not depend on an {@link OrderSeed}. */
public final class Initializers {
    private Initializers() {}

    /** A static initialiser begins. */
    public static void begin() {
        OrderSeed.current().countInitializer(1);
    }

    /** A static initialiser returns or throws. */
    public static void end() {
        OrderSeed.current().countInitializer(-1);
    }
}
