// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * How a page can read the replicated state of a server, whatever its format. A harness passes one to {@link
 * CreatedObjects} while the server boots. Reading must not change the run.
 */
public sealed interface ShownState {
    Supplier<StateReader> state();

    /** A server with keys and values. {@code get} returns the encoded reply of a new store to a Get on any state. */
    record OfStore(Supplier<StateReader> state, BiFunction<StateReader, ByteString, ByteString> get)
            implements ShownState {}

    /** A config server. {@code query} returns the encoded reply to a query for a version. */
    record OfConfigs(Supplier<StateReader> state, LongFunction<ByteString> query) implements ShownState {}
}
