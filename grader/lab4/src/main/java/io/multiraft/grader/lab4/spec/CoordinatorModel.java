// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import com.google.common.collect.Table;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.lab4.spec.TxnSender.Exchange;
import io.multiraft.grader.text.Text;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnReply.Status;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Checks that the replies which a coordinator has received justify each of its requests and results. */
final class CoordinatorModel {
    /** What one coordinator knows of an attempt. A RUN counts as an attempt whose reply is its decision. */
    private static final class Knowledge {
        /** By bucket: the last reply to PREPARE or RUN, unless the coordinator has released the bucket since. */
        final Map<Integer, TxnReply> votes = new TreeMap<>();

        final Set<Integer> unansweredBuckets = new HashSet<>();
        final Set<Integer> finishedBuckets = new HashSet<>();

        /** COMMITTED, ABORTED or NO_REPLY; null before the first reply to DECIDE. */
        Status decision;

        boolean hasPromised(int bucket) {
            return votes.containsKey(bucket) && votes.get(bucket).getStatus() == Status.OK;
        }
    }

    /** No attempt has this id. */
    private static final long RUN_ID = 0;

    private final TxnProfile profile;
    private final Consumer<Text> onMistake;
    private final Table<TxnSender, Long, Knowledge> knowledge = HashBasedTable.create();

    /** By attempt: its buckets, the primary first, and its client. */
    private final Map<Long, List<Integer>> bucketsOfAttempts = new HashMap<>();

    private final Map<Long, TxnSender> clients = new HashMap<>();

    /** By client: the attempts of its current transaction. */
    private final SetMultimap<TxnSender, Long> attempts = LinkedHashMultimap.create();

    /** The coordinators whose last input was the reply to a DECIDE. */
    private final Set<TxnSender> haveJustLearnedDecision = new HashSet<>();

    private boolean usesOtherProtocol;

    CoordinatorModel(TxnProfile profile, Consumer<Text> onMistake) {
        this.profile = profile;
        this.onMistake = onMistake;
    }

    /** Whether a request has had a type or a field that only other protocols use. */
    boolean usesOtherProtocol() {
        return usesOtherProtocol;
    }

    /** The values that {@code replies} have for Gets, in the order of the Gets. */
    static List<Optional<ByteString>> valuesIn(Collection<TxnReply> replies) {
        return replies.stream()
                .flatMap(reply -> reply.getReadsList().stream())
                .sorted(Comparator.comparingInt(TxnOperation::getPosition))
                .map(TxnMessages::valueOf)
                .toList();
    }

    private Knowledge knowledgeOf(TxnSender sender, long id) {
        return knowledge.row(sender).computeIfAbsent(id, any -> new Knowledge());
    }

    private static long idOf(TxnRequest request) {
        return request.getType() == TxnRequest.Type.RUN ? RUN_ID : request.getId();
    }

    // ---- inputs -----------------------------------------------------------------------------------------------------

    void onTransaction(TxnSender client) {
        attempts.removeAll(client);
        knowledge.remove(client, RUN_ID);
    }

    void onRecovery(TxnSender leader, TxnRecord record) {
        Knowledge known = knowledgeOf(leader, record.getId());
        haveJustLearnedDecision.remove(leader);
        if (record.getCommitted()) {
            known.decision = Status.COMMITTED;
        } else if (known.decision == Status.NO_REPLY) {
            known.decision = null;
        }
    }

    void onReply(Exchange exchange, TxnReply reply) {
        Knowledge known = knowledgeOf(exchange.sender, idOf(exchange.request));
        Status status = reply.getStatus();
        TxnRequest.Type type = exchange.request.getType();
        haveJustLearnedDecision.remove(exchange.sender);
        if (status == Status.NO_REPLY) {
            known.unansweredBuckets.add(exchange.bucket);
        }
        if (type == TxnRequest.Type.RUN || type == TxnRequest.Type.PREPARE) {
            known.votes.put(exchange.bucket, reply);
        }
        if (type == TxnRequest.Type.RUN) {
            known.decision = status == Status.OK ? Status.COMMITTED : status == Status.NO_REPLY ? status : null;
        } else if (type == TxnRequest.Type.DECIDE) {
            haveJustLearnedDecision.add(exchange.sender);
            known.decision = status == Status.NO_REPLY && known.decision != null ? known.decision : status;
        } else if (type == TxnRequest.Type.FINISH && status == Status.OK && exchange.request.getCommit()) {
            known.finishedBuckets.add(exchange.bucket);
        }
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    void onRequest(Exchange exchange) {
        TxnRequest request = exchange.request;
        usesOtherProtocol |= request.getType() == TxnRequest.Type.OTHER
                || !request.getExtra().isEmpty();
        if (request.getType() == TxnRequest.Type.RUN || request.getType() == TxnRequest.Type.PREPARE) {
            attempts.put(exchange.sender, idOf(request));
            clients.put(idOf(request), exchange.sender);
            bucketsOfAttempts.put(idOf(request), request.getBucketsList());
        }
        Knowledge known = knowledgeOf(exchange.sender, idOf(request));
        List<Integer> buckets = bucketsOfAttempts.getOrDefault(idOf(request), List.of());
        Text objection = switch (request.getType()) {
            case RUN -> known.decision == Status.NO_REPLY ? unanswered("4E.6") : Text.EMPTY;
            case PREPARE -> objectionToPrepare(exchange.bucket, known, buckets);
            case DECIDE -> objectionToDecide(exchange, known, buckets);
            case FINISH -> objectionToFinish(exchange, known);
            case FORGET ->
                known.decision == Status.ABORTED || buckets.stream().skip(1).allMatch(known.finishedBuckets::contains)
                        ? Text.EMPTY
                        : Text.of("txn.mistake.unfinished");
            case OTHER, UNRECOGNIZED -> Text.EMPTY;
        };
        if (!objection.isEmpty()) {
            onMistake.accept(Text.of("txn.mistake.request", exchange.name(), objection));
        }
    }

    private static Text unanswered(String rule) {
        return Text.of("txn.mistake.unanswered").breaking(rule);
    }

    private boolean isFromClient(Exchange exchange) {
        return exchange.sender.equals(clients.get(exchange.request.getId()));
    }

    private Text objectionToPrepare(int bucket, Knowledge known, List<Integer> buckets) {
        if (known.decision == Status.ABORTED) {
            return Text.of("txn.mistake.aborted");
        } else if (known.unansweredBuckets.contains(bucket)) {
            return unanswered("4G.4");
        }
        boolean overtakesPrimary = bucket != buckets.get(0) && !known.hasPromised(buckets.get(0));
        return overtakesPrimary && profile.hasRecovery() ? Text.of("txn.mistake.primary-unprepared") : Text.EMPTY;
    }

    private Text objectionToDecide(Exchange exchange, Knowledge known, List<Integer> buckets) {
        if (buckets.indexOf(exchange.bucket) != 0) {
            return Text.of("txn.mistake.not-primary")
                    .breaking(isFromClient(exchange) ? profile.since4G("4G.1", "4F.9") : "4G.2");
        } else if (!exchange.request.getCommit()) {
            return Text.EMPTY;
        } else if (!isFromClient(exchange)) {
            return Text.of("txn.mistake.not-client");
        } else if (known.decision == Status.NO_REPLY) {
            return unanswered("4G.4");
        }
        return buckets.stream().allMatch(known::hasPromised)
                ? Text.EMPTY
                : Text.of("txn.mistake.no-promise").breaking(known.unansweredBuckets.isEmpty() ? "4F.1" : "4G.4");
    }

    /**
     * Why the request to finish an attempt is wrong, or an empty text if it is not. An attempt cannot commit until its
     * client has asked for the commit, so the client may abort it by itself before that.
     */
    private Text objectionToFinish(Exchange exchange, Knowledge known) {
        boolean commits = exchange.request.getCommit();
        if (known.decision == (commits ? Status.COMMITTED : Status.ABORTED)) {
            return Text.EMPTY;
        } else if (known.decision == Status.NO_REPLY) {
            return unanswered("4G.4");
        } else if (!isFromClient(exchange)) {
            boolean confusesAttempts = known.decision == null && haveJustLearnedDecision.contains(exchange.sender);
            return Text.of("txn.mistake.no-decision").breaking(confusesAttempts ? "4G.5" : "4G.2");
        } else if (known.decision == null && !commits) {
            known.votes.computeIfPresent(
                    exchange.bucket, (bucket, vote) -> vote.getStatus() == Status.OK ? null : vote);
            return Text.EMPTY;
        }
        return Text.of("txn.mistake.no-decision").breaking("4F.1");
    }

    // ---- results ----------------------------------------------------------------------------------------------------

    void onResult(TxnSender client, Transaction transaction, TxnResult result) {
        Streams.findLast(attempts.get(client).stream())
                .flatMap(id -> ruleAgainst(
                        result,
                        transaction,
                        knowledgeOf(client, id),
                        id == RUN_ID,
                        attempts.get(client).size() > 1))
                .ifPresent(rule ->
                        onMistake.accept(Text.of("txn.mistake.result", client.node.address(), TxnText.of(result))
                                .breaking(rule)));
    }

    private Optional<String> ruleAgainst(
            TxnResult result, Transaction transaction, Knowledge known, boolean isRun, boolean isRetry) {
        if (known.decision == Status.NO_REPLY) {
            return Optional.of(isRun ? "4E.6" : "4G.4").filter(any -> !(result instanceof TxnResult.Unknown));
        } else if (result instanceof TxnResult.ConditionFailed failed) {
            return Optional.of("4E.2")
                    .filter(any -> known.votes.values().stream()
                            .noneMatch(vote -> vote.getStatus() == Status.CONDITION_FAILED
                                    && vote.getPosition() == failed.position()));
        } else if ((known.decision == Status.COMMITTED) != (result instanceof TxnResult.Committed)) {
            boolean onlyReads =
                    transaction.operations().stream().allMatch(each -> each.getKind() == TxnOperation.Kind.GET);
            return Optional.of(isRun ? "4E.5" : onlyReads ? profile.since4G("4G.6", "4F.9") : "4F.9");
        }
        return Optional.of(isRun ? "4E.5" : isRetry ? profile.since4G("4G.6", "4F.1") : "4F.1")
                .filter(any -> result instanceof TxnResult.Committed committed
                        && !committed.values().equals(valuesIn(known.votes.values())));
    }
}
