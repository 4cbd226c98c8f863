// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.function.Consumer;
import java.util.function.Supplier;

/** Collects the objects that the factories of the code under test create on this thread, so that a page can show them. */
public final class CreatedObjects {
    private static final ScopedValue<Consumer<Object>> COLLECTOR = ScopedValue.newInstance();

    private CreatedObjects() {}

    /** Runs {@code work}. {@code collector} gets the objects, except those that an inner call collects. */
    public static <T> T collect(Consumer<Object> collector, Supplier<T> work) {
        return ScopedValue.where(COLLECTOR, collector).call(work::get);
    }

    /** A factory has created {@code object}, which may be null. */
    public static void add(Object object) {
        if (object != null && COLLECTOR.isBound()) {
            COLLECTOR.get().accept(object);
        }
    }
}
