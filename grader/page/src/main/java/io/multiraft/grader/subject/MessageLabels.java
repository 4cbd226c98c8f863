// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.subject;

import com.google.common.collect.Iterables;
import com.google.protobuf.MessageLite;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.txn.TxnText;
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

    private Optional<com.google.protobuf.Message> contentOf(Message message) {
        return protocol.parse(message.method(), message.isReply(), message.payload());
    }

    public Label of(Message message) {
        Optional<com.google.protobuf.Message> content = contentOf(message);
        return content.flatMap(RunNames::chunkIn)
                .map(this::ofChunk)
                .or(() -> content.flatMap(known -> message.isReply()
                        ? contentOf(message.request()).map(request -> ofReply(request, known))
                        : Optional.ofNullable(ofRequest(message, known))))
                .orElseGet(() -> Label.of(
                        "other",
                        message.isReply() ? Text.format("page.ui.reply", message.methodName()) : message.methodName(),
                        protocol.message(message)));
    }

    /** Null for a request that has no better name than its method and its fields. */
    private Label ofRequest(Message message, MessageLite content) {
        if (content instanceof RequestVoteRequest request) {
            return Label.of("vote", message.methodName(), term(request.getTerm()));
        } else if (content instanceof AppendEntriesRequest request) {
            return ofEntries(request, message.from().text().startsWith("g"));
        } else if (content instanceof InstallSnapshotRequest request) {
            return Label.of(
                    "log", Text.format("subject.snapshot", request.getLastIncludedIndex()), term(request.getTerm()));
        } else if (content instanceof KvRequest request) {
            return ofCommand(request.getCommand(), request.getClientId(), request.getSequence());
        } else if (content instanceof ShardRequest request) {
            return ofCommand(request.getCommand(), request.getClientId(), request.getSequence());
        } else if (content instanceof ConfigRequest request) {
            return request.getCommand().hasQuery()
                    ? Label.of("query", names.command(request.getCommand()), "")
                    : ofCommand(request.getCommand(), request.getClientId(), request.getSequence());
        } else if (content instanceof PullRequest request) {
            return ofHandover("Pull", request.getBucket(), request.getVersion());
        }
        return content instanceof DeleteRequest request
                ? ofHandover("Delete", request.getBucket(), request.getVersion())
                : null;
    }

    private static String term(long term) {
        return Text.format("subject.term", term);
    }

    private Label ofEntries(AppendEntriesRequest request, boolean isOfGroup) {
        long first = request.getPrevLogIndex() + 1;
        String title = switch (request.getEntriesCount()) {
            case 0 -> Text.format("page.ui.heartbeat");
            case 1 ->
                Text.format(
                        "subject.entry",
                        first,
                        names.entry(request.getEntries(0).getCommand(), isOfGroup));
            default -> Text.format("page.entries", first, first + request.getEntriesCount() - 1);
        };
        return Label.of(request.getEntriesCount() == 0 ? "heartbeat" : "log", title, term(request.getTerm()));
    }

    private Label ofCommand(com.google.protobuf.Message command, long clientId, long sequence) {
        return TxnRequestText.requestIn(command)
                .map(TxnRequest::getOperationsList)
                .map(operations -> Label.of(
                        "transaction",
                        names.command(command),
                        operations.isEmpty() ? "" : TxnText.of(operations).shown()))
                .orElseGet(() -> Label.of("command", names.command(command), names.session(clientId, sequence)));
    }

    private static Label ofHandover(String method, int bucket, long version) {
        return Label.of(
                "handover",
                Text.format("subject.request-for-bucket", method, bucket),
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
                items.add(StoreFacts.describe(record.getKey(), record.getValue()));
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
            items.add(Text.format("subject.no-sessions"));
        } else if (chunk.getRecordsCount() + chunk.getSessionsCount() == 0) {
            items.add(Text.format("subject.empty-chunk"));
        }
        return Label.of("chunk", names.command(chunk), Text.list(items).shown());
    }

    /** Null for a reply that has no better name than its method and its fields. */
    private Label ofReply(com.google.protobuf.Message request, MessageLite content) {
        if (content instanceof RequestVoteReply reply) {
            boolean isOld = ((RequestVoteRequest) request).getTerm() < reply.getTerm();
            String key = reply.getVoteGranted()
                    ? "subject.vote-granted"
                    : isOld ? "subject.old-term" : "subject.vote-denied";
            return new Label("vote", Text.format(key), term(reply.getTerm()), !reply.getVoteGranted());
        } else if (content instanceof AppendEntriesReply reply) {
            return ofReply((AppendEntriesRequest) request, reply);
        } else if (content instanceof KvReply reply) {
            return TxnRequestText.requestIn(request)
                    .filter(any -> reply.getErrorValue() == 0)
                    .flatMap(wrapped -> CommandText.parse(TxnReply.parser(), reply.getValue())
                            .map(inner -> ofReply(wrapped, inner)))
                    .orElseGet(() -> reply.getValue().isEmpty()
                            ? ofCode("command", reply.getError(), reply.getLeaderHint())
                            : Label.of("command", RunNames.quoted(reply.getValue()), ""));
        } else if (content instanceof ConfigReply reply) {
            return ofReply(((ConfigRequest) request).getCommand(), reply);
        } else if (content instanceof PullReply reply) {
            return ofCode("handover", reply.getError(), "");
        } else if (content instanceof PushReply reply) {
            return ofCode("handover", reply.getError(), reply.getLeaderHint());
        }
        return content instanceof DeleteReply reply
                ? ofCode("handover", reply.getError(), reply.getLeaderHint())
                : null;
    }

    private static Label ofReply(AppendEntriesRequest request, AppendEntriesReply reply) {
        boolean isHeartbeat = request.getEntriesCount() == 0;
        Text success = isHeartbeat
                ? Text.of("subject.heartbeat-confirmed")
                : Text.of("subject.has-entry", request.getPrevLogIndex() + request.getEntriesCount());
        return new Label(
                isHeartbeat ? "heartbeat" : "log",
                (reply.getSuccess() ? success : reasonOf(request, reply)).shown(),
                term(reply.getTerm()),
                !reply.getSuccess());
    }

    /** What a follower says by replying false. */
    public static Text reasonOf(AppendEntriesRequest request, AppendEntriesReply reply) {
        return request.getTerm() < reply.getTerm()
                ? Text.of("subject.old-term")
                : Text.of("subject.no-match", request.getPrevLogIndex());
    }

    private Label ofReply(TxnRequest request, TxnReply reply) {
        List<Text> reads = reply.getReadsList().stream()
                .map(read -> TxnText.value(Optional.of(read.getValue()).filter(any -> read.hasValue())))
                .toList();
        boolean isRefusal = !Set.of(TxnReply.Status.OK, TxnReply.Status.COMMITTED, TxnReply.Status.ABORTED)
                .contains(reply.getStatus());
        String attempt = request.getType() == TxnRequest.Type.RUN ? "" : names.attempt(request.getId()) + " ";
        return isRefusal
                ? new Label("transaction", Text.format("subject.code." + reply.getStatus()), reply.getReason(), true)
                : Label.of(
                        "transaction",
                        attempt + reply.getStatus(),
                        Text.list(reads).shown());
    }

    private Label ofReply(ConfigCommand command, ConfigReply reply) {
        String topic = command.hasQuery() ? "query" : "command";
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

    private Label ofCode(String topic, Enum<?> code, String leaderHint) {
        // a plain command gets the same code if it must wait for a lock
        boolean mayBeLocked = code == ErrorCode.TIMEOUT && names.lastTransaction() > 0;
        return new Label(
                topic,
                Text.format(mayBeLocked ? "subject.locked-or-late" : "subject.code." + code),
                leaderHint.isEmpty() ? "" : Text.format("subject.try-leader", leaderHint),
                !Set.of("OK", "NO_SUCH_KEY").contains(code.name()));
    }
}
