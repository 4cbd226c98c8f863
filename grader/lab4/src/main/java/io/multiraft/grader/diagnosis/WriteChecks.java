// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.diagnosis.Suspicions.Harm;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds a write of a client that is confirmed although it has changed nothing. */
final class WriteChecks {

    private final RunFacts run;
    private final Suspicions suspicions;

    /** How often a server may have proposed each command. A duplicate rightly changes nothing. */
    private final Multiset<List<Long>> attempts = HashMultiset.create();

    WriteChecks(RunFacts run, Suspicions suspicions) {
        this.run = run;
        this.suspicions = suspicions;
    }

    /** A server has received a request, and has not refused it at once. */
    void onAccepted(Rpc rpc) {
        if (rpc.request() instanceof ShardRequest request) {
            attempts.add(idOf(request));
        }
    }

    private static List<Long> idOf(ShardRequest request) {
        return List.of(request.getClientId(), request.getSequence());
    }

    /** {@code before} is the view of the replying server before {@code event}. */
    void checkReply(Rpc rpc, HandledEvent event, ServerView before) {
        boolean appliesOneEntry = event.effects().stream()
                        .filter(NodeEffect.Applied.class::isInstance)
                        .count()
                == 1;
        if (appliesOneEntry
                && rpc.request() instanceof ShardRequest request
                && rpc.reply().orElseThrow() instanceof KvReply reply
                && reply.getError() == ErrorCode.OK
                && attempts.count(idOf(request)) == 1
                && !run.isScripted(rpc.caller())) {
            checkEffect(request.getCommand(), before);
        }
    }

    private void checkEffect(KvCommand command, ServerView before) {
        int bucket = run.configs.bucketOf(command.getKey());
        Set<StoredRecord> old = recordsOf(command.getKey(), Optional.of(before));
        // a design may keep an old copy beside the bucket, which a command must not change
        boolean mayBeCopy = run.configs
                .lastLoss(before, bucket)
                .map(run.dataBeforeLoss::get)
                .filter(lost -> lost.hasKey(bucket, command.getKey())
                        && old.stream().allMatch(record -> lost.contains(record.value())))
                .isPresent();
        boolean mustChange = command.getOperation() == Operation.DELETE
                || (command.getOperation() != Operation.GET
                        && old.stream().noneMatch(record -> record.value().endsWith(command.getValue())));
        Optional<ServerView> after = run.viewOf(before.server());
        boolean isStoredElsewhere = !command.getValue().isEmpty()
                && after.flatMap(ServerView::data)
                        .filter(data -> data.contains(command.getValue()))
                        .isPresent();
        if (mustChange
                && !mayBeCopy
                && !isStoredElsewhere
                && !old.isEmpty()
                && old.equals(recordsOf(command.getKey(), after))) {
            suspicions.add(
                    bucket,
                    Harm.WRONG_DATA,
                    Action.calling("Application.execute"),
                    Text.of(
                            "diagnosis.write-without-effect",
                            before.server(),
                            command.getOperation(),
                            FieldText.describe(command.getKey())),
                    finding -> ShardAnalyzer.keysIn(finding).anyMatch(command.getKey()::equals));
        }
    }

    private static Set<StoredRecord> recordsOf(ByteString key, Optional<ServerView> view) {
        return view.flatMap(ServerView::data)
                .map(data -> Maps.filterValues(
                                data.records(),
                                item -> item.isPresent() && item.get().key().equals(key))
                        .keySet())
                .orElse(Set.of());
    }
}
