// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.HostServiceGrpc;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.Item;
import io.multiraft.host.transport.Channels;
import io.multiraft.node.Address;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A gRPC client that sends any bytes, and knows a server only through reflection. */
final class RawClient implements AutoCloseable {
    private static final MethodDescriptor.Marshaller<ByteString> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString value) {
            return value.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            return FileAccess.unchecked(() -> ByteString.readFrom(stream));
        }
    };

    final ManagedChannel channel;

    /** The first reply of a call, or the status with which it has ended without one. */
    record Result(Status.Code code, ByteString reply) {
        <M> M as(Parser<M> parser) {
            assertThat(code).isEqualTo(Status.Code.OK);
            return FileAccess.unchecked(() -> parser.parseFrom(reply));
        }
    }

    RawClient(Address server) {
        channel = Channels.open(server).orElseThrow();
    }

    Result call(MethodDescriptor<?, ?> method, Message.Builder request) {
        return call(method.getFullMethodName(), new Metadata(), request.build().toByteString());
    }

    /** Returns the status of a call without headers. */
    Status.Code codeOf(String method, ByteString... messages) {
        return call(method, new Metadata(), messages).code();
    }

    Result call(String method, Metadata headers, ByteString... messages) {
        ClientCall<ByteString, ByteString> call = channel.newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(method)
                        .build(),
                CallOptions.DEFAULT);
        CompletableFuture<Result> result = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ByteString reply) {
                        result.complete(new Result(Status.Code.OK, reply));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(new Result(status.getCode(), ByteString.EMPTY));
                    }
                },
                headers);
        call.request(2);
        List.of(messages).forEach(call::sendMessage);
        call.halfClose();
        return Futures.getUnchecked(result);
    }

    /** Sends a request as the only item of a stream. */
    Result exchange(String method, Metadata headers, ByteString request) {
        Frame frame = Frame.newBuilder()
                .addItems(Item.newBuilder().setMethod(method).setPayload(request))
                .build();
        Result result = call(HostServiceGrpc.getExchangeMethod().getFullMethodName(), headers, frame.toByteString());
        if (result.code() != Status.Code.OK) {
            return result;
        }
        Frame reply = result.as(Frame.parser());
        return reply.getItemsCount() > 0
                ? new Result(Status.Code.OK, reply.getItems(0).getPayload())
                : new Result(
                        Status.fromCodeValue(reply.getRefusals(0).getCode()).getCode(), ByteString.EMPTY);
    }

    /** The headers with which the only server of group 2, at {@code from}, opens a stream. */
    static Metadata headersOfGroup2(Address from, Address to, String directory, String cluster) {
        Identity.Builder identity = Identity.newBuilder()
                .setGroup("shard 2")
                .setAddress(from.text())
                .addMembers(from.text())
                .setDirectory(directory)
                .setCluster(cluster)
                .setStartCount(1)
                .addStartIds(-1);
        return greetingHeader(Greeting.newBuilder()
                .setTo(to.text())
                .setIdentity(identity)
                .build()
                .toByteString());
    }

    static Metadata greetingHeader(ByteString greeting) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("multiraft-greeting-bin", Metadata.BINARY_BYTE_MARSHALLER), greeting.toByteArray());
        return headers;
    }

    /** All methods that reflection lists, by their full names. */
    Map<String, Descriptors.MethodDescriptor> methods() throws Exception {
        Map<String, Descriptors.MethodDescriptor> methods = new TreeMap<>();
        for (ServiceResponse listed : reflect(
                        ServerReflectionRequest.newBuilder().setListServices(""))
                .getListServicesResponse()
                .getServiceList()) {
            file(ServerReflectionRequest.newBuilder().setFileContainingSymbol(listed.getName())).getServices().stream()
                    .filter(service -> service.getFullName().equals(listed.getName()))
                    .flatMap(service -> service.getMethods().stream())
                    .forEach(method -> methods.put(listed.getName() + "/" + method.getName(), method));
        }
        return methods;
    }

    private FileDescriptor file(ServerReflectionRequest.Builder request) throws Exception {
        FileDescriptorProto file = FileDescriptorProto.parseFrom(
                reflect(request).getFileDescriptorResponse().getFileDescriptorProto(0));
        List<FileDescriptor> imports = new ArrayList<>();
        for (String name : file.getDependencyList()) {
            imports.add(file(ServerReflectionRequest.newBuilder().setFileByFilename(name)));
        }
        return FileDescriptor.buildFrom(file, imports.toArray(FileDescriptor[]::new));
    }

    private ServerReflectionResponse reflect(ServerReflectionRequest.Builder request) {
        return call(ServerReflectionGrpc.getServerReflectionInfoMethod(), request)
                .as(ServerReflectionResponse.parser());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
