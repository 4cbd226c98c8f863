// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import com.google.common.base.CaseFormat;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.sim.Message;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.Optional;
import java.util.stream.Collectors;

/** The few fields of a message that a picture shows. */
final class MessageLabels {
    private MessageLabels() {}

    static Words of(Message message) {
        return Optional.of(message.isReply() ? message.request() : message)
                .filter(request -> kindOf(request).equals("ShardKvService"))
                .flatMap(request -> TxnCommands.requestIn(
                        request.parse(ShardRequest.parser()).getCommand()))
                .map(request -> Words.of(
                        message.isReply()
                                ? TxnCommands.replyIn(message.parse(KvReply.parser()))
                                        .getStatus()
                                        .name()
                                : ofTransaction(request)))
                .orElseGet(() -> message.isReply() ? ofReply(message) : ofRequest(message));
    }

    private static String ofTransaction(TxnRequest request) {
        String decision = request.getCommit() ? "commit" : "abort";
        return request.getType() + " "
                + (request.getOperationsCount() == 0
                        ? decision
                        : TxnText.of(request.getOperationsList()).toString().replace("\"", ""));
    }

    private static Words ofRequest(Message message) {
        return switch (kindOf(message)) {
            case "RequestVote" ->
                new Words("RequestVote, term %d", "RequestVote，任期 %d")
                        .with(message.parse(RequestVoteRequest.parser()).getTerm());
            case "Pull" ->
                new Words("Pull bucket %d", "Pull 桶 %d")
                        .with(message.parse(PullRequest.parser()).getBucket());
            case "Delete" ->
                new Words("Delete bucket %d", "Delete 桶 %d")
                        .with(message.parse(DeleteRequest.parser()).getBucket());
            case "KvService" -> ofCommand(message.parse(KvRequest.parser()).getCommand());
            case "ShardKvService" ->
                ofCommand(message.parse(ShardRequest.parser()).getCommand());
            case "ConfigService" ->
                ofCommand(message.parse(ConfigRequest.parser()).getCommand());
            default -> Words.of(message.methodName());
        };
    }

    private static Words ofReply(Message message) {
        return switch (kindOf(message)) {
            case "RequestVote" ->
                message.parse(RequestVoteReply.parser()).getVoteGranted()
                        ? new Words("granted", "同意")
                        : new Words("denied", "拒绝");
            case "AppendEntries" -> ofResult(message.parse(AppendEntriesReply.parser()));
            case "Pull" -> ofResult(message.parse(PullReply.parser()));
            case "Delete" ->
                Words.of(message.parse(DeleteReply.parser()).getError().name());
            case "KvService", "ShardKvService" -> Words.of(resultOf(message.parse(KvReply.parser())));
            case "ConfigService" -> ofResult(message.parse(ConfigReply.parser()));
            default -> new Words("reply", "回复");
        };
    }

    /** The name of the RPC; for {@code DoCommand}, which three services have, that of the service. */
    private static String kindOf(Message message) {
        return message.method().replace("/DoCommand", "").replaceAll(".*[./]", "");
    }

    private static Words ofCommand(KvCommand command) {
        String name = CaseFormat.UPPER_UNDERSCORE.to(
                CaseFormat.UPPER_CAMEL, command.getOperation().name());
        String value =
                command.getValue().isEmpty() ? "" : ", " + command.getValue().toStringUtf8();
        return Words.of(name + "(" + command.getKey().toStringUtf8() + value + ")");
    }

    private static Words ofCommand(ConfigCommand command) {
        return command.hasJoin()
                ? new Words("Join group %d", "Join 分组 %d")
                        .with(command.getJoin().getGroups(0).getGid())
                : Words.of(
                        command.hasQuery()
                                ? "Query(" + command.getQuery().getVersion() + ")"
                                : command.getCommandCase().name());
    }

    /** The value, or else the error code. */
    static String resultOf(KvReply reply) {
        return reply.getValue().isEmpty()
                ? reply.getError().name()
                : reply.getValue().toStringUtf8();
    }

    private static Words ofResult(AppendEntriesReply reply) {
        return reply.getSuccess()
                ? new Words("success", "成功")
                : new Words("rejected, term %d", "拒绝，任期 %d").with(reply.getTerm());
    }

    private static Words ofResult(PullReply reply) {
        String records = reply.getChunk().getRecordsList().stream()
                .map(each ->
                        each.getKey().toStringUtf8() + " = " + each.getValue().toStringUtf8())
                .collect(Collectors.joining(", "));
        return reply.hasChunk()
                ? new Words("chunk: %s", "数据块：%s").with(records)
                : Words.of(reply.getError().name());
    }

    private static Words ofResult(ConfigReply reply) {
        if (reply.hasConfig()) {
            return new Words("groups: %s", "分组：%s")
                    .with(ConfigEncoding.decode(reply.getConfig()).groups().keySet());
        }
        return reply.getVersion() > 0
                ? new Words("OK, version %d", "OK，版本 %d").with(reply.getVersion())
                : Words.of(reply.getError().name());
    }
}
