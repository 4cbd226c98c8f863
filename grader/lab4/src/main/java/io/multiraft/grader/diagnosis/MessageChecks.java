// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import static io.multiraft.shard.rpc.BucketStatus.FROZEN;
import static io.multiraft.shard.rpc.BucketStatus.PULLING;
import static io.multiraft.shard.rpc.BucketStatus.SERVING;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.LastRequests;
import io.multiraft.grader.check.shard.ChunkLog;
import io.multiraft.grader.check.shard.HandoverMessages;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.diagnosis.ClientData.Item;
import io.multiraft.grader.diagnosis.ConfigHistory.Transfer;
import io.multiraft.grader.diagnosis.Suspicions.Harm;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab4.spec.ShardSpecification;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares a message of a handover with the configurations, and with the state of its sender. */
record MessageChecks(RunFacts run, Suspicions suspicions, ServerView sender, Rpc rpc, Handover handover) {
    private static final int MIN_REPETITIONS = 5;

    void checkRequest() {
        Harm harm = rpc.request() instanceof DeleteRequest ? Harm.GARBAGE : Harm.STALL;
        List<Transfer> withReceiver = transfersWithReceiver(bucket());
        withReceiver.stream()
                .filter(each -> each.handover().equals(handover))
                .findFirst()
                .ifPresentOrElse(this::checkRequest, () -> suspectWrongRequest(withReceiver, harm));
    }

    /** The transfers of {@code bucket} in which the sender's group has the part that sends such requests. */
    private Stream<Transfer> ownTransfers(int bucket) {
        return run.configs
                .transfersOf(bucket)
                .filter(each -> (isPush() ? each.fromGid() : each.toGid()) == sender.gid());
    }

    private List<Transfer> transfersWithReceiver(int bucket) {
        return ownTransfers(bucket)
                .filter(each -> otherGid(each) == ConfigHistory.gidOf(rpc.callee()))
                .toList();
    }

    private long otherGid(Transfer transfer) {
        return isPush() ? transfer.toGid() : transfer.fromGid();
    }

    private boolean isPush() {
        return rpc.request() instanceof PushRequest;
    }

    /** Blames the version or the receiver only if no other change of a single field would make the request valid. */
    private void suspectWrongRequest(List<Transfer> withReceiver, Harm harm) {
        List<Transfer> withOtherVersion = withReceiver.stream()
                .filter(each -> each.gainVersion() <= sender.version())
                .toList();
        Optional<Transfer> withOtherReceiver = ownTransfers(bucket())
                .filter(each -> each.handover().equals(handover))
                .findFirst();
        boolean fitsOtherBucket = IntStream.range(0, run.configs.bucketCount())
                .anyMatch(bucket ->
                        transfersWithReceiver(bucket).stream().anyMatch(each -> each.version() == handover.version()));
        Text facts = Text.of(
                "diagnosis.no-such-handover",
                sender.server(),
                requestName(),
                bucket(),
                handover.version(),
                rpc.callee());
        if (!fitsOtherBucket && withOtherReceiver.isEmpty() && withOtherVersion.size() == 1) {
            Transfer valid = withOtherVersion.get(0);
            facts = Text.of(
                    "diagnosis.wrong-version",
                    sender.server(),
                    requestName(),
                    bucket(),
                    handover.version(),
                    valid.version(),
                    valid.fromGid());
        } else if (!fitsOtherBucket && withOtherReceiver.isPresent() && withOtherVersion.isEmpty()) {
            facts = Text.of(
                    "diagnosis.wrong-receiver",
                    sender.server(),
                    requestName(),
                    bucket(),
                    rpc.callee(),
                    otherGid(withOtherReceiver.get()));
        }
        boolean namesOtherVersion = withOtherReceiver.isEmpty()
                && ownTransfers(bucket()).anyMatch(each -> each.gainVersion() <= sender.version());
        suspect(namesOtherVersion ? Harm.ANY : harm, facts);
    }

    private void checkRequest(Transfer transfer) {
        if (rpc.request() instanceof PullRequest pull) {
            checkCursor(pull.getCursor(), run.receivedChunks);
        } else if (rpc.request() instanceof PushRequest push) {
            requireField("config_version", push.getConfigVersion(), transfer.gainVersion());
            checkCursor(push.getChunk().getCursor(), run.sentChunks);
            checkContent(push.getChunk());
        } else if (!run.installed.contains(handover) && sender.status(bucket()) == PULLING && isAwaited()) {
            suspect(Harm.ANY, Text.of("diagnosis.deletes-early", sender.server(), bucket()));
        }
    }

    private void checkCursor(ByteString cursor, ChunkLog log) {
        Set<Chunk> chunks = log.of(handover);
        if (!cursor.isEmpty()
                && chunks.stream().noneMatch(chunk -> chunk.getNextCursor().equals(cursor))) {
            suspect(
                    Harm.ANY,
                    Text.of(
                            "diagnosis.unknown-cursor",
                            sender.server(),
                            requestName(),
                            bucket(),
                            FieldText.ofData(cursor)));
        } else if (run.requests
                .of(rpc.purpose())
                .flatMap(LastRequests.Exchange::reply)
                .filter(last -> HandoverMessages.isOkReply(last, rpc.name()))
                .isPresent()) {
            // repeating a request is harmless, unless the handover never gets any further
            chunks.stream()
                    .filter(chunk -> chunk.getCursor().equals(cursor) && !chunk.getDone())
                    .findFirst()
                    .ifPresent(chunk -> suspectRepetition(chunk, log));
        }
    }

    private void suspectRepetition(Chunk chunk, ChunkLog log) {
        // a new owner that has not installed a chunk is right to ask for it again
        if (run.confirmedChunks.count(chunk) > 0 && (rpc.request() instanceof PushRequest || hasInstalled(chunk))) {
            Text facts = Text.of(
                    "diagnosis.same-cursor",
                    sender.server(),
                    requestName(),
                    bucket(),
                    FieldText.ofData(chunk.getCursor()),
                    FieldText.ofData(chunk.getNextCursor()));
            suspicions.add(
                    bucket(),
                    Harm.STALL,
                    rpc.action(),
                    facts,
                    finding -> run.confirmedChunks.count(chunk) >= MIN_REPETITIONS
                            && !log.isComplete(handover)
                            && log.of(handover).stream()
                                    .noneMatch(next -> next.getCursor().equals(chunk.getNextCursor())));
        }
    }

    private boolean hasInstalled(Chunk chunk) {
        ServerView.Data data = sender.data().orElse(null);
        return data != null && chunk.getRecordsList().stream().anyMatch(each -> data.hasKey(bucket(), each.getKey()));
    }

    /** {@code versionAtArrival} is the version that the sender had adopted when the request arrived. */
    void checkReply(long versionAtArrival) {
        long needed = rpc.request() instanceof PushRequest push ? push.getConfigVersion() : handover.version();
        TransferError error = rpc.error();
        if (sender.version() < needed && (error == TransferError.OK || error == TransferError.GONE)) {
            suspectReply(Harm.ANY, Text.of("diagnosis.not-adopted", sender.version()));
        } else if (error == TransferError.NOT_YET && versionAtArrival >= needed) {
            checkRefusal();
        } else if (error == TransferError.GONE
                && isLastLoss()
                && run.isCopyNeeded(handover)
                && sender.status(bucket()) != SERVING) {
            suspectReply(Harm.ANY, Text.of("diagnosis.must-have-copy").breaking(run.rulesOfCopy(sender, handover)));
        } else if (error == TransferError.OK) {
            checkSuccess();
        } else if (error == TransferError.GONE && rpc.request() instanceof DeleteRequest) {
            suspectReply(Harm.GARBAGE, Text.of("diagnosis.gone-is-ok"));
        }
    }

    /** A refusal only delays a handover, so it counts if no later request succeeds, or if many delays add up. */
    private void checkRefusal() {
        Awaited.Handover purpose = rpc.purpose();
        int successes = run.successes.count(purpose);
        run.needlessRefusals.add(purpose);
        suspicions.add(
                bucket(),
                rpc.request() instanceof DeleteRequest ? Harm.GARBAGE : Harm.STALL,
                rpc.action(),
                describeReply(Text.of("diagnosis.adopted", sender.version())),
                finding -> run.successes.count(purpose) == successes
                        || (run.needlessRefusals.count(purpose) >= MIN_REPETITIONS
                                && finding.facts().has(ShardTrait.SLOW_TRANSFER)));
    }

    private void checkSuccess() {
        if (rpc.reply().orElseThrow() instanceof PullReply reply && !reply.hasChunk()) {
            suspectReply(Harm.STALL, Text.of("diagnosis.no-chunk"));
        } else if (rpc.request() instanceof PullRequest pull) {
            Chunk chunk = rpc.chunk().orElseThrow();
            requireField("bucket", chunk.getBucket(), pull.getBucket());
            requireField("version", chunk.getVersion(), pull.getVersion());
            requireField("cursor", FieldText.ofData(chunk.getCursor()), FieldText.ofData(pull.getCursor()));
            checkContent(chunk);
        } else if (rpc.request() instanceof PushRequest push) {
            if (push.getChunk().getDone() && sender.status(bucket()) == PULLING && isAwaited()) {
                suspectReply(Harm.ANY, Text.of("diagnosis.still-pulling"));
            }
        } else if (sender.status(bucket()) == FROZEN && isLastLoss()) {
            suspicions.add(
                    bucket(),
                    Harm.GARBAGE,
                    rpc.action(),
                    describeReply(Text.of("diagnosis.still-frozen")),
                    finding -> run.viewOf(sender.server())
                            .filter(view -> view.status(bucket()) == FROZEN)
                            .isPresent());
        }
    }

    private void checkContent(Chunk chunk) {
        if (!chunk.getDone()
                && (chunk.getNextCursor().isEmpty() || chunk.getNextCursor().equals(chunk.getCursor()))) {
            suspect(
                    Harm.STALL,
                    Text.of(
                            "diagnosis.cursor-stands-still",
                            sender.server(),
                            bucket(),
                            FieldText.ofData(chunk.getNextCursor())));
        }
        ServerView.Data frozen = run.dataBeforeLoss.get(handover);
        if (frozen == null || !chunk.getDone() || !run.sentChunks.isComplete(handover)) {
            return;
        }
        Set<ByteString> sent = run.sentChunks.records(handover).keySet();
        for (Item item : frozen.items().get(bucket())) {
            if (!sent.contains(item.key()) && !run.clientData.mayBeErased(item.key())) {
                suspect(Harm.WRONG_DATA, Text.of("diagnosis.key-not-sent", sender.server(), bucket(), item.keyText()));
            }
        }
        long sessions = run.sentChunks.sessionCount(handover);
        if (sessions < frozen.sessions().count(bucket())) {
            suspect(
                    Harm.WRONG_SESSIONS,
                    Text.of(
                            "diagnosis.sessions-not-sent",
                            sender.server(),
                            bucket(),
                            sessions,
                            frozen.sessions().count(bucket())));
        }
    }

    private void requireField(String field, Object actual, Object expected) {
        if (!actual.equals(expected)) {
            suspect(Harm.STALL, Text.of("diagnosis.wrong-field", sender.server(), bucket(), field, actual, expected));
        }
    }

    private boolean isLastLoss() {
        return run.configs.lastLoss(sender, bucket()).equals(Optional.of(handover));
    }

    private boolean isAwaited() {
        return run.configs.transferTo(sender, bucket()).map(Transfer::handover).equals(Optional.of(handover));
    }

    private void suspectReply(Harm harm, Text objection) {
        suspect(harm, describeReply(objection));
    }

    private Text describeReply(Text objection) {
        return Text.of(
                "diagnosis.wrong-reply",
                sender.server(),
                rpc.error(),
                objection.rules().isEmpty() ? nameForVersionRule() : Text.of("diagnosis.request", rpc.name()),
                bucket(),
                handover.version(),
                objection);
    }

    /** The name of the request, as a message that has the rules for sending it. */
    private Text requestName() {
        return switch (rpc.name()) {
            case "Pull" -> Text.of("diagnosis.pull-request").breaking(wasUnassigned() ? "4B.17" : "4B.13");
            case "Delete" -> Text.of("diagnosis.delete-request");
            default -> Text.of("diagnosis.push-request");
        };
    }

    /** Whether the bucket had no owner before the sender's group last gained it. */
    private boolean wasUnassigned() {
        return run.configs
                .transferTo(sender, bucket())
                .filter(transfer -> transfer.version() < transfer.gainVersion())
                .isPresent();
    }

    /** The same with the rule that says when the reply is {@code NOT_YET}. */
    private Text nameForVersionRule() {
        return switch (rpc.name()) {
            case "Pull" -> Text.of("diagnosis.version-of-pull").breaking(rulesOfPullReply());
            case "Delete" -> Text.of("diagnosis.version-of-delete");
            default -> requestName();
        };
    }

    private String[] rulesOfPullReply() {
        return rpc.error() == TransferError.NOT_YET && rpc.request() instanceof PullRequest pull
                ? ShardSpecification.rulesOfRefusal(
                        pull, !sender.bucketsThatAre(PULLING).isEmpty())
                : new String[] {"4B.5"};
    }

    private void suspect(Harm harm, Text facts) {
        suspicions.add(bucket(), harm, rpc.action(), facts);
    }

    private int bucket() {
        return handover.bucket();
    }
}
