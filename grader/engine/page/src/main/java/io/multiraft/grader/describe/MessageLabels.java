// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.google.common.collect.Iterables;
import com.google.protobuf.MessageLite;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.describe.Label.Topic;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.storage.StoredRecord;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Names each message by what it carries, and gives the reason of a refusal. */
public final class MessageLabels {
    private static final int MAX_ITEMS = 3;

    private final ProtocolText protocol = new ProtocolText(Language.current());
    private final RunNames names;

    public MessageLabels(RunNames names) {
        this.names = names;
    }

    public static boolean isOfRaft(Message message) {
        return message.method().startsWith(RaftServiceGrpc.SERVICE_NAME);
    }

    /** Must be called for each message when it is sent. */
    public void observe(Message message) {
        if (!isOfRaft(message)) {
            contentOf(message).ifPresent(content -> names.observe(message.from(), content));
        }
    }

    /** Empty for bytes that are no message of the labs. */
    public Optional<com.google.protobuf.Message> contentOf(Message message) {
        return protocol.parse(message.method(), message.isReply(), message.payload());
    }

    public Label of(Message message) {
        Optional<Label> label = contentOf(message).map(content -> ofContent(message, content));
        if (label.isPresent()) {
            return label.get();
        }
        String title = message.isReply() ? Text.format("page.ui.reply", message.methodName()) : message.methodName();
        return Label.of(Topic.OTHER, title, protocol.message(message));
    }

    /** Whether {@code message} asks a primary bucket to decide an attempt. */
    public boolean isDecideRequest(Message message) {
        Optional<TxnRequest> request = contentOf(message).flatMap(TxnRequestText::requestIn);
        return request.isPresent() && request.get().getType() == TxnRequest.Type.DECIDE;
    }

    /** Null for a message that has no better name than its method and its fields. */
    private Label ofContent(Message message, MessageLite content) {
        Optional<Chunk> chunk = RunNames.chunkIn(content);
        if (chunk.isPresent()) {
            return ofChunk(chunk.get());
        }
        if (!message.isReply()) {
            return ofRequest(message, content);
        }
        Optional<com.google.protobuf.Message> request = contentOf(message.request());
        return request.isPresent() ? ofReply(request.get(), content) : null;
    }

    /** Null for a request that has no better name than its method and its fields. */
    private Label ofRequest(Message message, MessageLite content) {
        return switch (content) {
            case RequestVoteRequest request -> Label.of(Topic.VOTE, message.methodName(), term(request.getTerm()));
            case AppendEntriesRequest request ->
                ofEntries(request, message.from().text().startsWith("g"));
            case InstallSnapshotRequest request ->
                Label.of(
                        Topic.LOG,
                        Text.format("describe.snapshot", request.getLastIncludedIndex()),
                        term(request.getTerm()));
            case KvRequest request -> ofCommand(request.getCommand(), request.getClientId(), request.getSequence());
            case ShardRequest request -> ofCommand(request.getCommand(), request.getClientId(), request.getSequence());
            case ConfigRequest request ->
                request.getCommand().hasQuery()
                        ? Label.of(Topic.QUERY, names.command(request.getCommand()), "")
                        : ofCommand(request.getCommand(), request.getClientId(), request.getSequence());
            case PullRequest request -> ofHandover("Pull", request.getBucket(), request.getVersion());
            case DeleteRequest request -> ofHandover("Delete", request.getBucket(), request.getVersion());
            case null, default -> null;
        };
    }

    private static String term(long term) {
        return Text.format("describe.term", term);
    }

    private Label ofEntries(AppendEntriesRequest request, boolean isOfGroup) {
        long first = request.getPrevLogIndex() + 1;
        String title = switch (request.getEntriesCount()) {
            case 0 -> Text.format("page.ui.heartbeat");
            case 1 ->
                Text.format(
                        "describe.entry",
                        first,
                        names.entry(request.getEntries(0).getCommand(), isOfGroup));
            default -> Text.format("page.entries", first, first + request.getEntriesCount() - 1);
        };
        return Label.of(request.getEntriesCount() == 0 ? Topic.HEARTBEAT : Topic.LOG, title, term(request.getTerm()));
    }

    private Label ofCommand(com.google.protobuf.Message command, long clientId, long sequence) {
        Optional<TxnRequest> transaction = TxnRequestText.requestIn(command);
        if (transaction.isEmpty()) {
            return Label.of(Topic.COMMAND, names.command(command), names.session(clientId, sequence));
        }
        List<TxnOperation> operations = transaction.get().getOperationsList();
        String detail = operations.isEmpty() ? "" : TxnText.of(operations).shown();
        return Label.of(Topic.TRANSACTION, names.command(command), detail);
    }

    private static Label ofHandover(String method, int bucket, long version) {
        return Label.of(
                Topic.HANDOVER,
                Text.format("describe.request-for-bucket", method, bucket),
                Text.format("result.version", version));
    }

    private Label ofChunk(Chunk chunk) {
        List<String> items = new ArrayList<>();
        for (KeyValue record : Iterables.limit(chunk.getRecordsList(), MAX_ITEMS)) {
            if (TxnFacts.isLockOrRecord(record.getKey())) {
                new TxnFacts(List.of(new StoredRecord(record.getKey(), record.getValue())), names)
                        .facts(key -> chunk.getBucket())
                        .forEach(fact -> items.add(fact.text()));
            } else {
                items.add(names.keyWithValue(record.getKey(), record.getValue()));
            }
        }
        for (KeyValue session : Iterables.limit(chunk.getSessionsList(), MAX_ITEMS)) {
            SessionFacts.of(new StoredRecord(session.getKey(), session.getValue()), chunk.getBucket(), names)
                    .ifPresent(fact -> items.add(fact.text()));
        }
        if (Math.max(chunk.getRecordsCount(), chunk.getSessionsCount()) > MAX_ITEMS) {
            items.add("…");
        }
        if (chunk.getSessionsCount() == 0
                && chunk.getDone()
                && chunk.getCursor().isEmpty()) {
            items.add(Text.format("describe.no-sessions"));
        } else if (chunk.getRecordsCount() + chunk.getSessionsCount() == 0) {
            items.add(Text.format("describe.empty-chunk"));
        }
        return Label.of(Topic.CHUNK, names.command(chunk), Text.list(items).shown());
    }

    /** Null for a reply that has no better name than its method and its fields. */
    private Label ofReply(com.google.protobuf.Message request, MessageLite content) {
        return switch (content) {
            case RequestVoteReply reply -> {
                boolean isOld = ((RequestVoteRequest) request).getTerm() < reply.getTerm();
                String refusal = isOld ? "describe.old-term" : "describe.vote-denied";
                String key = reply.getVoteGranted() ? "describe.vote-granted" : refusal;
                yield new Label(Topic.VOTE, Text.format(key), term(reply.getTerm()), !reply.getVoteGranted());
            }
            case AppendEntriesReply reply -> ofReply((AppendEntriesRequest) request, reply);
            case KvReply reply -> ofStoreReply(request, reply);
            case ConfigReply reply -> ofReply(((ConfigRequest) request).getCommand(), reply);
            case PullReply reply -> ofCode(Topic.HANDOVER, reply.getError(), "");
            case PushReply reply -> ofCode(Topic.HANDOVER, reply.getError(), reply.getLeaderHint());
            case DeleteReply reply -> ofCode(Topic.HANDOVER, reply.getError(), reply.getLeaderHint());
            case null, default -> null;
        };
    }

    private Label ofStoreReply(com.google.protobuf.Message request, KvReply reply) {
        Optional<TxnRequest> transaction = TxnRequestText.requestIn(request);
        if (transaction.isPresent() && reply.getError() == ErrorCode.OK) {
            Optional<TxnReply> inner = CommandText.parse(TxnReply.parser(), reply.getValue());
            if (inner.isPresent()) {
                return ofReply(transaction.get(), inner.get());
            }
        }
        if (reply.getValue().isEmpty()) {
            return ofCode(Topic.COMMAND, reply.getError(), reply.getLeaderHint());
        }
        return Label.of(Topic.COMMAND, RunNames.quoted(reply.getValue()), "");
    }

    private static Label ofReply(AppendEntriesRequest request, AppendEntriesReply reply) {
        boolean isHeartbeat = request.getEntriesCount() == 0;
        Text success = isHeartbeat
                ? Text.of("describe.heartbeat-confirmed")
                : Text.of("describe.has-entry", request.getPrevLogIndex() + request.getEntriesCount());
        return new Label(
                isHeartbeat ? Topic.HEARTBEAT : Topic.LOG,
                (reply.getSuccess() ? success : reasonOf(request, reply)).shown(),
                term(reply.getTerm()),
                !reply.getSuccess());
    }

    /** What a follower says by replying false. */
    public static Text reasonOf(AppendEntriesRequest request, AppendEntriesReply reply) {
        return request.getTerm() < reply.getTerm()
                ? Text.of("describe.old-term")
                : Text.of("describe.no-match", request.getPrevLogIndex());
    }

    private Label ofReply(TxnRequest request, TxnReply reply) {
        List<Text> reads = reply.getReadsList().stream()
                .map(read -> TxnText.value(read.hasValue() ? Optional.of(read.getValue()) : Optional.empty()))
                .toList();
        boolean isRefusal = !Set.of(TxnReply.Status.OK, TxnReply.Status.COMMITTED, TxnReply.Status.ABORTED)
                .contains(reply.getStatus());
        String attempt = request.getType() == TxnRequest.Type.RUN ? "" : names.attempt(request.getId()) + " ";
        if (isRefusal) {
            String reason = Text.format("describe.code." + reply.getStatus());
            return new Label(Topic.TRANSACTION, reason, reply.getReason(), /* refusal= */ true);
        }
        return Label.of(
                Topic.TRANSACTION, attempt + reply.getStatus(), Text.list(reads).shown());
    }

    private Label ofReply(ConfigCommand command, ConfigReply reply) {
        Topic topic = command.hasQuery() ? Topic.QUERY : Topic.COMMAND;
        if (reply.getErrorValue() == 0) {
            return command.hasQuery()
                    ? Label.of(
                            topic,
                            names.command(reply.getConfig()),
                            ConfigFacts.groups(reply.getConfig().getGroupsList()))
                    : Label.of(topic, "OK", Text.format("result.version", reply.getVersion()));
        }
        return reply.getMessage().isEmpty()
                ? ofCode(topic, reply.getError(), reply.getLeaderHint())
                : new Label(topic, reply.getMessage(), "", true);
    }

    private Label ofCode(Topic topic, Enum<?> code, String leaderHint) {
        // a plain command gets the same code if it must wait for a lock
        boolean mayBeLocked = code == ErrorCode.TIMEOUT && names.lastTransaction() > 0;
        return new Label(
                topic,
                Text.format(mayBeLocked ? "describe.locked-or-late" : "describe.code." + code),
                leaderHint.isEmpty() ? "" : Text.format("describe.try-leader", leaderHint),
                !Set.of("OK", "NO_SUCH_KEY").contains(code.name()));
    }
}
