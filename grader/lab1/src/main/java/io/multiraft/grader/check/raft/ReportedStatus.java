// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.check.Inspection;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Asks a server for its status, to see which rule a wrong message has broken. For example, a reply with an old term breaks
 * one rule if the server is in that term, and another one if it is not. No verdict depends on the answer.
 */
final class ReportedStatus {
    static final NodeEvent TASK = new NodeEvent.Task(-1, RaftStatusTask.NAME, ByteString.EMPTY);

    private final Simulation simulation;
    private final ObservedGroup group;

    ReportedStatus(Simulation simulation, ObservedGroup group) {
        this.simulation = simulation;
        this.group = group;
    }

    /** The status among the effects of the {@link #TASK}. */
    static StatusReply in(List<NodeEffect> effects) throws InvalidProtocolBufferException {
        return StatusReply.parseFrom(Iterables.getLast(Iterables.filter(effects, NodeEffect.TaskResult.class))
                .result());
    }

    /** See {@link RaftMonitor#narrow}. */
    Text narrow(Address server, Text finding, Function<StatusReply, String> choice) {
        Optional<Text> withRules =
                finding.parts().filter(part -> !part.rules().isEmpty()).findFirst();
        Optional<String> rule = of(simulation.node(server)).map(choice);
        if (withRules.isEmpty()
                || rule.filter(withRules.get().rules()::contains).isEmpty()) {
            return finding;
        }
        Text part = withRules.get();
        Stream<String> rules =
                rule.get().startsWith("1B") ? Stream.of(group.logHistory(server).rules(rule.get())) : rule.stream();
        return finding.replace(
                part, part.breaking(rules.filter(part.rules()::contains).toArray(String[]::new)));
    }

    private Optional<StatusReply> of(SimNode node) {
        return Inspection.attempt(() -> Optional.of(in(node.query(TASK, simulation.nowMicros()))));
    }
}
