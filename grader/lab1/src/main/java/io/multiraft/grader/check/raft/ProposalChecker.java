// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that the servers apply only commands that were proposed, at the index that {@code propose} has returned. Each
 * command must be proposed only once. A command without a result may be applied at any index, because a crash can
 * discard the result after the entry was sent.
 */
public final class ProposalChecker {
    private final RaftMonitor monitor;
    private final Set<ByteString> proposed = new HashSet<>();
    private final Map<ByteString, Long> acceptedIndex = new HashMap<>();

    /** Creates a checker for the group that {@code monitor} observes. */
    public ProposalChecker(RaftMonitor monitor) {
        this.monitor = monitor;
    }

    /** Records that {@code command} is proposed to a server. */
    public void recordProposed(ByteString command) {
        proposed.add(command);
    }

    /** Records that a server has accepted {@code command} at {@code index}. */
    public void recordAccepted(ByteString command, long index) {
        acceptedIndex.put(command, index);
    }

    /** Whether {@code command} has been applied at the index at which it was accepted. */
    public boolean isApplied(ByteString command) {
        Long index = acceptedIndex.get(command);
        return index != null && monitor.commandAt(index).filter(command::equals).isPresent();
    }

    /** Checks all commands that have been applied so far, except for the empty ones of no-op entries. */
    public void checkAppliedCommands() {
        for (long index = 1; index <= monitor.committedIndex(); index++) {
            ByteString command = monitor.commandAt(index).orElse(ByteString.EMPTY);
            if (!command.isEmpty()) {
                check(index, command);
            }
        }
    }

    private void check(long index, ByteString command) {
        Violation.unless(
                proposed.contains(command),
                Property.STATE_MACHINE_SAFETY,
                () -> describeApplied(index, command) + ", but this command was never proposed. The command of a"
                        + " leader's no-op entry must be empty.");
        long accepted = acceptedIndex.getOrDefault(command, index);
        Violation.unless(
                accepted == index,
                Property.STATE_MACHINE_SAFETY,
                () -> describeApplied(index, command) + ", but propose had returned index " + accepted
                        + " for this command.");
    }

    private static String describeApplied(long index, ByteString command) {
        return "A server applied " + ApplyOracle.describe(command) + " at index " + index;
    }
}
