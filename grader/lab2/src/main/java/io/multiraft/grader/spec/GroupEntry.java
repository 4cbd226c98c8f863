// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.spec.ServiceSpecification.LoggedCommand;
import java.util.Optional;

/**
 * An entry of the log of a {@link ScriptedRaftGroup}. Entries are compared by identity: equal bytes can be committed twice.
 */
final class GroupEntry {
    private final long term;
    private final ByteString bytes;
    private final Optional<LoggedCommand> command;

    /**
     * An entry that the service under test has encoded; {@code command} is empty if the entry belongs to no request.
     */
    GroupEntry(long term, ByteString bytes, Optional<LoggedCommand> command) {
        this.term = term;
        this.bytes = bytes;
        this.command = command;
    }

    static GroupEntry noOp(long term) {
        return new GroupEntry(term, ByteString.EMPTY, Optional.empty());
    }

    long term() {
        return term;
    }

    ByteString bytes() {
        return bytes;
    }

    /** Size of the command without what the service adds to it. */
    int commandBytes() {
        return command.map(logged -> logged.command().getSerializedSize()).orElse(0);
    }

    Optional<LoggedCommand> command() {
        return command;
    }
}
