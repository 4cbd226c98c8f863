// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import java.util.function.Consumer;

/** Sends the commands of a simulated client to a key-value store. */
@FunctionalInterface
public interface KvCaller {

    /**
     * Executes {@code command}. Wait for its result before the next call: not every implementation queues commands
     * ({@link GraderClient} does not). {@code onResult} is called once, or never if the run ends before there is a
     * result.
     */
    void execute(KvCommand command, Consumer<KvResult> onResult);
}
