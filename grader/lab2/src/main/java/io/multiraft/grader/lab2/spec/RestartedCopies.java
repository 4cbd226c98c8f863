// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Inspection;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.service.Outcome;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.MemoryStorage.Image;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Starts copies of a server outside of the run, and compares what they restore with the specification.
 *
 * @param inspections a Get for each key that the test uses
 */
record RestartedCopies(
        ScriptedRaftGroup group,
        ServiceSpecification specification,
        List<KvCommand> inspections,
        Function<GroupMember, ServiceNode> newNode) {

    /** Notes whether a server has looked for a record that does not exist. */
    private static final class MissDetectingStorage extends MemoryStorage {
        boolean hasMissedRecord;

        MissDetectingStorage(Image image) {
            super(image);
        }

        @Override
        public Optional<ByteString> get(String keyspace, ByteString key) {
            Optional<ByteString> value = super.get(keyspace, key);
            hasMissedRecord |= value.isEmpty();
            return value;
        }
    }

    /** Empty if a copy restores the right state from {@code image}, or if the recovery itself may be at fault. */
    Optional<Text> differenceAfterRestart(SimNode server, MemoryStorage.Image image) {
        return Inspection.attempt(() -> {
            GroupMember member = new GroupMember(
                    group, server.address(), /* isAlone= */ false, Integer.MAX_VALUE, /* failsReadsFirst= */ false);
            ServiceNode copy = newNode.apply(member);
            MissDetectingStorage storage = new MissDetectingStorage(image);
            new NodeRuntime(server.address(), report -> copy, storage, server.randomForCopy(0))
                    .deliver(new NodeEvent.Start(), 0);
            long index = member.appliedIndex();
            boolean hasIgnoredIndex = index == 0 && !storage.hasMissedRecord;
            return hasIgnoredIndex
                            || index > group.committedIndex()
                            || !storage.image().sameAs(image)
                    ? Optional.empty()
                    : wrongValue(copy, index).or(() -> wrongSessions(copy, index));
        });
    }

    private Optional<Text> wrongValue(ServiceNode copy, long index) {
        for (KvCommand get : inspections) {
            Outcome expected = specification.read(group.state(index), get);
            Outcome actual = new Outcome.Replied(copy.inspect(get));
            if (!ServiceJudge.isSame(Operation.GET, expected, actual)) {
                return Optional.of(Text.of(
                        "kv-spec.restored-value",
                        index,
                        FieldText.of(get.getKey()),
                        ServiceJudge.describe(Operation.GET, actual),
                        ServiceJudge.describe(Operation.GET, expected)));
            }
        }
        return Optional.empty();
    }

    private Optional<Text> wrongSessions(ServiceNode copy, long index) {
        long expected = group.state(index).sessions().size();
        long actual =
                specification.scopes().stream().mapToLong(copy::countSessions).sum();
        return actual == expected
                ? Optional.empty()
                : Optional.of(Text.of("kv-spec.restored-sessions", index, actual, expected));
    }
}
