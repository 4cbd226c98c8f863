// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.ReferenceGroup;
import io.multiraft.grader.listing.KeyLister;
import io.multiraft.grader.load.Implementations;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.service.record.LoggedCommand;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.solutions.lab4.TransactionFactory;
import io.multiraft.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The reference as a server of a group that owns both buckets, with a scripted leader. */
final class Follower {
    static final GroupPosition POSITION =
            GroupPosition.of(1, Stream.of("n1", "n2", "n3").map(Address::new).toList());
    static final Implementations CODE = ReferenceGroup.codeWith(new TransactionFactory());

    private Follower() {}

    /** Gives the server a log with a configuration and {@code commands}, of which the last {@code uncommitted} wait. */
    static void receive(Storage storage, List<KvCommand> commands, int uncommitted) {
        Config config = new Config(1, List.of(1L, 1L), new TreeMap<>(Map.of(1L, POSITION.members())));
        List<ByteString> log = new ArrayList<>(List.of(GroupCommands.adoptConfig(config)));
        commands.forEach(command -> log.add(GroupCommands.clientCommand(command)));
        receiveLog(storage, log, log.size() - uncommitted);
    }

    /** Gives the server a log of encoded commands, which it applies up to {@code commitIndex}. */
    static void receiveLog(Storage storage, List<ByteString> log, long commitIndex) {
        AppendEntriesRequest.Builder request =
                AppendEntriesRequest.newBuilder().setTerm(1).setLeader("n2").setLeaderCommit(commitIndex);
        for (ByteString command : log) {
            LoggedCommand logged =
                    LoggedCommand.newBuilder().setCommand(command).build();
            request.addEntriesBuilder().setTerm(1).setCommand(logged.toByteString());
        }
        ServerDefinition server =
                ProcessLayers.shardServer(CODE).define(1, POSITION, List.of(new Address("c")), ShardOptions.DEFAULT);
        OfflineNode node = new OfflineNode(server, storage, () -> {});
        node.call(RaftServiceGrpc.getAppendEntriesMethod(), request.build());
        assertThat(node.runUntil(() -> server.status().get().lastApplied() == commitIndex))
                .isTrue();
    }

    /** Runs {@code code} on the storage of the stopped server. */
    static RecoveredStore recover(Storage storage, Implementations code, Consumer<String> notices) {
        return new RecoveredStore(
                storage, POSITION, OptionalLong.of(1), code, RecoveredStore.Condition.INTACT, notices);
    }

    /** A lister that adds all keys and values to {@code target}. */
    static KeyLister listerInto(Map<String, String> target) {
        return new KeyLister(
                2,
                true,
                page -> page.forEach(entry -> target.put(
                        entry.getKey().toStringUtf8(), entry.getValue().toStringUtf8())));
    }
}
