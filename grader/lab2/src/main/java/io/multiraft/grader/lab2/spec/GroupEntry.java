// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * An entry of the log of a {@link ScriptedRaftGroup}. Entries are compared by identity: equal bytes can be committed twice.
 */
final class GroupEntry {
    private final long term;
    private final ByteString bytes;
    private final List<LoggedCommand> commands;

    /** An entry that the service under test has encoded. It may put any number of commands into one entry. */
    GroupEntry(long term, ByteString bytes, List<LoggedCommand> commands) {
        this.term = term;
        this.bytes = bytes;
        this.commands = commands;
    }

    static GroupEntry noOp(long term) {
        return new GroupEntry(term, ByteString.EMPTY, List.of());
    }

    Text text() {
        return bytes.isEmpty() || commands.isEmpty()
                ? Text.verbatim(CommandText.of(bytes))
                : Text.list(commands.stream()
                        .map(logged -> ScriptedClients.describe(logged.command()))
                        .toList());
    }

    long term() {
        return term;
    }

    ByteString bytes() {
        return bytes;
    }

    /** Size of the commands without what the service adds to them. */
    int commandBytes() {
        return commands.stream()
                .mapToInt(logged -> logged.command().getSerializedSize())
                .sum();
    }

    List<LoggedCommand> commands() {
        return commands;
    }
}
