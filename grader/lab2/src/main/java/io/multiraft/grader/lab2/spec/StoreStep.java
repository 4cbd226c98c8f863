// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.kv.rpc.KvCommand;

/** A step of a {@link StoreModelTest}. */
sealed interface StoreStep {
    /** The store executes a command. */
    record Execute(KvCommand command) implements StoreStep {}

    /** The same for a command whose key and value depend on the situation. */
    record ExecuteDrawn(Write command) implements StoreStep {}

    /** A Get that does not go through the log. */
    record Read(KvCommand get) implements StoreStep {}

    /** A new store executes the command on the same state. If the first one goes on, this looks like a snapshot to it. */
    record ExecuteElsewhere(KvCommand command, boolean firstContinues) implements StoreStep {}

    /** The store gets what is no valid command. Any reply is allowed, but no exception. */
    record ExecuteInvalid() implements StoreStep {}

    /** The store executes a Get for each key that drawn commands can have. */
    record Inspect() implements StoreStep {}
}
