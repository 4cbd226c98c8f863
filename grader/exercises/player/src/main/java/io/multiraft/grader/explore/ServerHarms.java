// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.lab4.harness.ExecutedWrite;
import io.multiraft.grader.runfile.Harm;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.BucketStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the harms that show on servers. Unlike the oracles, it does not assume that all rules have held so far. */
final class ServerHarms implements Observer {
    /** A term, an index or a write, within one group. */
    private record InGroup(String group, Object key) {}

    private record AppliedCommand(SimNode server, ByteString command) {}

    /** A server whose group has gained a bucket with this version of the configuration. */
    private record Owner(SimNode server, long version) {}

    private final Findings findings;
    private final ActionRecorder recorder;
    private final Map<InGroup, Address> leaders = new HashMap<>();
    private final Map<InGroup, AppliedCommand> commands = new HashMap<>();
    private final Set<InGroup> writes = new HashSet<>();
    private final Map<Integer, Owner> lastWriters = new HashMap<>();

    ServerHarms(Findings findings, ActionRecorder recorder) {
        this.findings = findings;
        this.recorder = recorder;
    }

    @Override
    public void onSend(Message message) {
        if (message.methodName().equals("AppendEntries") && !message.isReply()) {
            long term = message.parse(AppendEntriesRequest.parser()).getTerm();
            Address other = leaders.putIfAbsent(new InGroup(Nodes.groupOf(message.from()), term), message.from());
            if (other != null && !other.equals(message.from())) {
                findings.add(
                        Harm.TWO_LEADERS,
                        Property.ELECTION_SAFETY,
                        Text.of("explore.two-leaders", other, message.from(), term),
                        onBoth(other, message.from(), "role"));
            }
        }
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        String group = Nodes.groupOf(node.address());
        if (effect instanceof NodeEffect.Applied applied) {
            AppliedCommand first = commands.putIfAbsent(
                    new InGroup(group, applied.index()), new AppliedCommand(node, applied.command()));
            if (first != null && !first.command.equals(applied.command())) {
                Text facts = Text.of(
                        "explore.lost-entry",
                        first.server,
                        TxnText.value(Optional.of(first.command)),
                        applied.index(),
                        node,
                        TxnText.value(Optional.of(applied.command())));
                findings.add(
                        Harm.LOST_ENTRY,
                        Property.STATE_MACHINE_SAFETY,
                        facts,
                        onBoth(first.server, node, "entry:" + applied.index(), "result"));
            }
        } else if (effect instanceof NodeEffect.Report report
                && report.detail() instanceof ExecutedWrite write
                && writes.add(new InGroup(group, write.command()))) {
            int bucket = Key2BucketID.of(write.command().getKey(), SystemKind.BUCKETS);
            recorder.state().bucketsOf(node).stream()
                    .filter(state -> state.getBucket() == bucket && state.getStatus() == BucketStatus.SERVING)
                    .forEach(state -> checkWriter(bucket, new Owner(node, state.getVersion())));
        }
    }

    private void checkWriter(int bucket, Owner writer) {
        Owner last = lastWriters.put(bucket, writer);
        if (last != null && last.version > writer.version) {
            findings.add(
                    Harm.TWO_OWNERS,
                    Property.SINGLE_OWNER,
                    Text.of("explore.two-owners", bucket, last.server, writer.server),
                    onBoth(last.server, writer.server, "bucket:" + bucket));
        }
    }

    private static List<String> onBoth(Object one, Object other, String... ids) {
        return Stream.of(ids)
                .flatMap(id -> Stream.of(Findings.part(one, id), Findings.part(other, id)))
                .toList();
    }
}
