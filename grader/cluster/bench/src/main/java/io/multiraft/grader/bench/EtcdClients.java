// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.multiraft.grader.cluster.TemporaryCluster;
import io.multiraft.host.transport.Channels;
import io.multiraft.host.transport.SocketAddresses;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Clients of etcd, which share one connection to its leader. They need only a few fields of etcd's messages, so they
 * use no generated classes. They write and read each field by its number, as an unknown field of an empty message.
 */
record EtcdClients(ManagedChannel channel, Duration timeout) implements LoadClients {
    private static final MethodDescriptor<Empty, Empty> PUT = method("KV/Put");
    private static final MethodDescriptor<Empty, Empty> RANGE = method("KV/Range");
    private static final MethodDescriptor<Empty, Empty> STATUS = method("Maintenance/Status");
    private static final int REQUEST_KEY = 1;
    private static final int REQUEST_VALUE = 2;
    private static final int STATUS_HEADER = 1;
    private static final int STATUS_LEADER = 4;
    private static final int HEADER_MEMBER_ID = 2;

    /** Starts etcd with its default settings in {@code cluster}, and connects to it. */
    static LoadClients start(TemporaryCluster cluster, Duration timeout) {
        List<List<String>> free = TemporaryCluster.freeAddresses(2);
        List<String> addresses = free.get(0);
        List<String> peers = free.get(1);
        String members = peers.stream().map(peer -> peer + "=http://" + peer).collect(Collectors.joining(","));
        cluster.start((index, data) -> List.of(
                "etcd",
                "--name=" + peers.get(index),
                "--data-dir=" + data,
                "--listen-client-urls=http://" + addresses.get(index),
                "--advertise-client-urls=http://" + addresses.get(index),
                "--listen-peer-urls=http://" + peers.get(index),
                "--initial-advertise-peer-urls=http://" + peers.get(index),
                "--initial-cluster=" + members));
        String leader = cluster.awaitLeader(() ->
                addresses.stream().filter(address -> isLeader(address, timeout)).findFirst());
        return connect(leader, timeout);
    }

    private static EtcdClients connect(String address, Duration timeout) {
        return new EtcdClients(
                Channels.openWithDirectCallbacks(
                        SocketAddresses.tryResolve(new Address(address)).orElseThrow()),
                timeout);
    }

    private static boolean isLeader(String address, Duration timeout) {
        try (EtcdClients clients = connect(address, timeout)) {
            UnknownFieldSet status = ClientCalls.blockingUnaryCall(clients.newCall(STATUS), Empty.getDefaultInstance())
                    .getUnknownFields();
            UnknownFieldSet header = UnknownFieldSet.parseFrom(
                    status.getField(STATUS_HEADER).getLengthDelimitedList().get(0));
            return header.getField(HEADER_MEMBER_ID)
                    .getVarintList()
                    .equals(status.getField(STATUS_LEADER).getVarintList());
        } catch (StatusRuntimeException | InvalidProtocolBufferException e) {
            return false; // the server is not ready yet
        }
    }

    private static MethodDescriptor<Empty, Empty> method(String name) {
        MethodDescriptor.Marshaller<Empty> marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .build();
    }

    private ClientCall<Empty, Empty> newCall(MethodDescriptor<Empty, Empty> method) {
        return channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(timeout));
    }

    @Override
    public void execute(int client, KvCommand command, Consumer<KvResult> onResult) {
        boolean isPut = command.getOperation() == Operation.PUT;
        UnknownFieldSet.Builder fields =
                UnknownFieldSet.newBuilder().mergeLengthDelimitedField(REQUEST_KEY, command.getKey());
        if (isPut) {
            fields.mergeLengthDelimitedField(REQUEST_VALUE, command.getValue());
        }
        Empty request = Empty.newBuilder().setUnknownFields(fields.build()).build();
        ClientCalls.asyncUnaryCall(newCall(isPut ? PUT : RANGE), request, new StreamObserver<>() {
            @Override
            public void onNext(Empty reply) {}

            @Override
            public void onError(Throwable error) {
                LoadClients.reportError(error, onResult);
            }

            @Override
            public void onCompleted() {
                onResult.accept(new KvResult.Done());
            }
        });
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
