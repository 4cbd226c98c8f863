// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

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

    /** The index at which {@code command} was accepted. */
    public long indexOf(ByteString command) {
        return acceptedIndex.get(command);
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
        Address server = monitor.firstServerAt(index);
        Supplier<Text> neverProposed =
                () -> Text.of("raft.never-proposed", ApplyOracle.describe(command), index, server);
        Violation.require(proposed.contains(command), Property.STATE_MACHINE_SAFETY, neverProposed);
        long accepted = acceptedIndex.getOrDefault(command, index);
        Supplier<Text> appliedAtOtherIndex =
                () -> Text.of("raft.applied-at-other-index", ApplyOracle.describe(command), index, accepted, server);
        Violation.require(accepted == index, Property.STATE_MACHINE_SAFETY, appliedAtOtherIndex);
    }
}
