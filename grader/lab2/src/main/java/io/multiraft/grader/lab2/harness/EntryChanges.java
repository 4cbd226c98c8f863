// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the application of one server has done to its {@link State} while the server applied one entry.
 *
 * @param command describes the entry
 * @param wasExecuted whether the service has passed a command to the application
 * @param writes the writes of records in the keyspace {@link #RECORDS}, in their order, even if they changed nothing
 * @param sessions the new content of each session that the application has really changed; empty if it was dropped
 */
public record EntryChanges(
        long index,
        Supplier<Text> command,
        boolean wasExecuted,
        List<WriteBatch.Operation> writes,
        Map<SessionKey, Optional<ByteString>> sessions) {

    /** The keyspace of all {@link #writes}. */
    public static final String RECORDS = "records";

    /** Identifies a session. The format of {@code key} belongs to the service. */
    public record SessionKey(long scope, ByteString key) {}
}
