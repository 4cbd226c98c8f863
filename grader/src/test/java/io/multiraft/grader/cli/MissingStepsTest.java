// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.kv.KvLayers;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.service.ServiceOptions;
import io.multiraft.solutions.lab1.RaftNodeFactory;
import io.multiraft.solutions.lab2.ReplicaFactory;
import io.multiraft.solutions.lab2.StoreFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A group whose Raft has none of the optional steps. */
@Tag("ci")
class MissingStepsTest {
    @TempDir
    private Path folder;

    @RegisterExtension
    private final InProcessServers servers = new InProcessServers();

    private final List<Address> addresses = LocalCluster.freeAddresses(3);
    private final List<Address> members = addresses.subList(0, 2);

    /** Hides the optional steps of {@code raft}. */
    private record BasicRaft(Raft raft) implements Raft {
        @Override
        public void start(NodeContext context, Services services) {
            raft.start(context, services);
        }

        @Override
        public Proposal propose(ByteString command) {
            return raft.propose(command);
        }

        @Override
        public RaftStatus status() {
            return raft.status();
        }

        @Override
        public void compact(long index) {
            raft.compact(index);
        }

        @Override
        public void readIndex(Consumer<ReadIndex> onResult) {
            raft.readIndex(onResult);
        }
    }

    private CompletableFuture<?> start(int id) throws Exception {
        RaftFactory raft = (config, stateMachine, listener) ->
                new BasicRaft(new RaftNodeFactory().create(config, stateMachine, listener));
        GroupPosition position = new GroupPosition(id, addresses.get(id - 1), members);
        return servers.start(
                new KvLayers(raft, new ReplicaFactory(), new StoreFactory())
                        .define(position, ServiceOptions.REAL_SERVERS, KvLimits.DEFAULT),
                folder);
    }

    @Test
    void theCommandsNameTheMissingStepAndTheServersKeepRunning() throws Exception {
        CompletableFuture.allOf(start(1), start(2)).join();
        String group = " --servers " + Addresses.format(members);
        for (String words : List.of(
                "add " + addresses.get(2),
                "remove " + members.get(0),
                "replace " + members.get(0) + " " + addresses.get(2))) {
            LabCommand command = lab("group " + words + group);
            assertThat(command.errorLine(ExitCode.FAILURE)).contains("lacks the optional step 1G");
        }
        LabCommand transfer = lab("group transfer" + group);
        Polling polling = new Polling();
        while (transfer.exitCode() == ExitCode.OK) { // an election has changed the leader in the meantime
            polling.pause(transfer.out());
            transfer = lab("group transfer" + group);
        }
        assertThat(transfer.err()).contains("lacks the optional step 1F").hasLineCount(1);

        members.forEach(member -> servers.at(member).handOver().join());
        outputOf("kv put k v --impl reference" + group);
    }

    @Test
    void aServerCannotJoin() throws Exception {
        assertThatThrownBy(start(3)::join).rootCause().hasMessageContaining("lacks the optional step 1G");
    }
}
