// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StorageReader;
import io.multiraft.storage.StoredRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of the state machine in a model-based test: the list of all commands that it has applied. Each command is
 * stored in a record of its own. These records are preceded by a count record, whose key contains the number of
 * commands. This key changes with each command, so a mix of records from two snapshots is detected.
 */
record CommandList(List<ByteString> commands) {
    private static final ByteString COUNT_PREFIX = ByteString.copyFromUtf8("applied ");
    private static final ByteString COMMAND_PREFIX = ByteString.copyFromUtf8("command ");

    static CommandList ofLog(LogModel log) {
        return new CommandList(log.entries().stream().map(LogEntry::getCommand).toList());
    }

    static ByteString countKey(long count) {
        return COUNT_PREFIX.concat(Keys.ofLong(count));
    }

    static ByteString commandKey(long index) {
        return COMMAND_PREFIX.concat(Keys.ofLong(index));
    }

    /** The records of a snapshot of this state. */
    List<SnapshotRecord> records() {
        List<SnapshotRecord> records = new ArrayList<>();
        records.add(record(countKey(commands.size()), ByteString.EMPTY));
        for (int i = 0; i < commands.size(); i++) {
            records.add(record(commandKey(i + 1), commands.get(i)));
        }
        return records;
    }

    private static SnapshotRecord record(ByteString key, ByteString value) {
        return SnapshotRecord.newBuilder().setKey(key).setValue(value).build();
    }

    /**
     * Reads the state from the keyspace of the state machine.
     *
     * @throws Violation if the records do not belong together
     */
    static CommandList read(StorageReader storage) {
        List<ByteString> counts = new ArrayList<>();
        List<ByteString> commands = new ArrayList<>();
        try (Cursor records = storage.scan(StateMachine.KEYSPACE)) {
            while (records.hasNext()) {
                StoredRecord record = records.next();
                if (record.key().startsWith(COUNT_PREFIX)) {
                    counts.add(record.key());
                } else if (record.key().equals(commandKey(commands.size() + 1L))) {
                    commands.add(record.value());
                } else {
                    Text facts = Text.of("raft-spec.state-lacks-command", commands.size() + 1);
                    throw new Violation(Property.STATE_MACHINE_SAFETY, facts);
                }
            }
        }
        boolean complete =
                (commands.isEmpty() && counts.isEmpty()) || counts.equals(List.of(countKey(commands.size())));
        if (!complete) {
            throw new Violation(Property.STATE_MACHINE_SAFETY, Text.of("raft-spec.state-is-mixed", commands.size()));
        }
        return new CommandList(commands);
    }
}
