// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.sim.Describer;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.txn.rpc.TxnRequest;
import io.multiraft.warmup.rpc.WarmUpServiceGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the messages of all labs in a trace. Raft messages have a compact notation, in which {@code 3@2} is the
 * entry at index 3 with term 2. Other messages are shown field by field.
 */
public final class ProtocolText implements Describer {
    private final Map<String, MethodDescriptor<?, ?>> methods = new HashMap<>();

    /** The gRPC service of each server that has received a request. Members of a Raft group have the same service. */
    private final Map<Address, String> services = new HashMap<>();

    private final Language language;

    /** Creates a describer for the messages of all gRPC services in the labs. */
    public ProtocolText() {
        this(Language.ENGLISH);
    }

    /** Creates a describer whose remarks are in {@code language}. */
    public ProtocolText(Language language) {
        this.language = language;
        for (ServiceDescriptor service : List.of(
                RaftServiceGrpc.getServiceDescriptor(),
                KvServiceGrpc.getServiceDescriptor(),
                ConfigServiceGrpc.getServiceDescriptor(),
                ShardKvServiceGrpc.getServiceDescriptor(),
                WarmUpServiceGrpc.getServiceDescriptor())) {
            service.getMethods().forEach(method -> methods.put(method.getFullMethodName(), method));
        }
    }

    @Override
    public String message(io.multiraft.grader.sim.Message envelope) {
        learnService(envelope);
        Optional<Message> prototype = prototype(envelope.method(), envelope.isReply());
        if (prototype.isEmpty()) {
            return Text.of("sim.bytes", envelope.payload().size()).in(language);
        }
        return parse(envelope.method(), envelope.isReply(), envelope.payload())
                .map(message -> message instanceof KvReply reply
                                && transactionIn(envelope).isPresent()
                        ? TxnRequestText.of(reply, language)
                        : text(envelope.from().text(), message))
                .orElseGet(() -> Text.of(
                                "result.invalid-bytes",
                                envelope.payload().size(),
                                prototype.get().getDescriptorForType().getName())
                        .in(language));
    }

    /** The request of a transaction that {@code envelope} carries or answers. */
    public Optional<TxnRequest> transactionIn(io.multiraft.grader.sim.Message envelope) {
        return envelope.method().equals(ShardKvServiceGrpc.getDoCommandMethod().getFullMethodName())
                ? parse(envelope.method(), false, (envelope.isReply() ? envelope.request() : envelope).payload())
                        .flatMap(TxnRequestText::requestIn)
                : Optional.empty();
    }

    private void learnService(io.multiraft.grader.sim.Message envelope) {
        String service = MethodDescriptor.extractFullServiceName(envelope.method());
        if (RaftServiceGrpc.SERVICE_NAME.equals(service)) {
            Optional.ofNullable(services.get(envelope.from()))
                    .ifPresent(known -> services.putIfAbsent(envelope.to(), known));
        } else if (service != null) {
            services.put(envelope.isReply() ? envelope.from() : envelope.to(), service);
        }
    }

    private Optional<Message> prototype(String fullMethodName, boolean isReply) {
        return Optional.ofNullable(methods.get(fullMethodName))
                .map(method -> isReply ? method.getResponseMarshaller() : method.getRequestMarshaller())
                .map(marshaller -> (Message) ((PrototypeMarshaller<?>) marshaller).getMessagePrototype());
    }

    /** Parses a request or a reply; empty if the method is unknown or the payload is not valid. */
    public Optional<Message> parse(String fullMethodName, boolean isReply, ByteString payload) {
        return prototype(fullMethodName, isReply).flatMap(prototype -> {
            try {
                return Optional.of(prototype.getParserForType().parseFrom(payload));
            } catch (InvalidProtocolBufferException e) {
                return Optional.empty();
            }
        });
    }

    @Override
    public String command(Address node, ByteString command) {
        return CommandText.of(command, services.getOrDefault(node, ""), language);
    }

    @Override
    public String key(ByteString key) {
        return FieldText.ofKey(key);
    }

    private String text(String sender, Message message) {
        return switch (message) {
            case RequestVoteRequest request ->
                "term=" + request.getTerm() + " last="
                        + entry(request.getLastLogIndex(), request.getLastLogTerm())
                        + nameUnlessSender(sender, "candidate", request.getCandidate());
            case RequestVoteReply reply -> "term=" + reply.getTerm() + " granted=" + reply.getVoteGranted();
            case AppendEntriesRequest request ->
                text(request) + nameUnlessSender(sender, "leader", request.getLeader());
            case AppendEntriesReply reply -> text(reply);
            case InstallSnapshotRequest request ->
                text(request) + nameUnlessSender(sender, "leader", request.getLeader());
            case InstallSnapshotReply reply ->
                "term=" + reply.getTerm() + (reply.getDone() ? " done" : " next=" + reply.getNextOffset());
            default -> FieldText.of(message, language);
        };
    }

    /** Shows the candidate or leader that a request names, unless it is the sender, which the trace shows anyway. */
    private static String nameUnlessSender(String sender, String role, String name) {
        return name.equals(sender) ? "" : " " + role + "=" + name;
    }

    private static String entry(long index, long term) {
        return index + "@" + term;
    }

    private static String text(AppendEntriesRequest request) {
        return "term=" + request.getTerm() + " prev="
                + entry(request.getPrevLogIndex(), request.getPrevLogTerm())
                + entries(request.getPrevLogIndex() + 1, request.getEntriesList()) + " commit="
                + request.getLeaderCommit();
    }

    /** Formats entries as ranges: {@code 2..5@1,6@2} means that entries 2 to 5 have term 1 and entry 6 has term 2. */
    private static String entries(long firstIndex, List<LogEntry> entries) {
        StringBuilder text = new StringBuilder();
        for (int from = 0, to = 0; from < entries.size(); from = to) {
            long term = entries.get(from).getTerm();
            while (to < entries.size() && entries.get(to).getTerm() == term) {
                to++;
            }
            text.append(from == 0 ? " entries=" : ",").append(firstIndex + from);
            if (to - from > 1) {
                text.append("..").append(firstIndex + to - 1);
            }
            text.append('@').append(term);
        }
        return text.toString();
    }

    private static String text(AppendEntriesReply reply) {
        boolean hasConflict = reply.getConflictIndex() != 0 || reply.getConflictTerm() != 0;
        String conflict = reply.getConflictTerm() == 0
                ? Long.toString(reply.getConflictIndex())
                : entry(reply.getConflictIndex(), reply.getConflictTerm());
        return "term=" + reply.getTerm() + " success=" + reply.getSuccess()
                + (hasConflict ? " conflict=" + conflict : "");
    }

    private static String text(InstallSnapshotRequest request) {
        return "term=" + request.getTerm() + " last="
                + entry(request.getLastIncludedIndex(), request.getLastIncludedTerm()) + " offset="
                + request.getOffset() + " records=" + request.getRecordsCount() + (request.getDone() ? " done" : "");
    }
}
