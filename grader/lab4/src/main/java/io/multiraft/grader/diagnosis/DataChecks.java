// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import static io.multiraft.shard.rpc.BucketStatus.ABSENT;
import static io.multiraft.shard.rpc.BucketStatus.FROZEN;
import static io.multiraft.shard.rpc.BucketStatus.PULLING;
import static io.multiraft.shard.rpc.BucketStatus.SERVING;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.diagnosis.ClientData.Item;
import io.multiraft.grader.diagnosis.ConfigHistory.Transfer;
import io.multiraft.grader.diagnosis.Suspicions.Harm;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Follows the keys and the sessions of one bucket through an event in which a server has applied entries. */
record DataChecks(RunFacts run, Suspicions suspicions, ServerView before, ServerView after, int bucket) {
    private static final Action REMOVES = Action.calling("State.delete", "State.deleteRange");
    private static final Action STORES = Action.calling("State.put", "State.mergeSession");

    /** Both views must have data. */
    void check() {
        Optional<Handover> loss = run.configs.lastLoss(after, bucket);
        Optional<Handover> incoming = run.configs.transferTo(after, bucket).map(Transfer::handover);
        if (before.status(bucket) == SERVING && after.status(bucket) != SERVING) {
            loss.ifPresent(handover -> run.dataBeforeLoss.putIfAbsent(handover, oldData()));
        }
        for (Item item : oldData().items().get(bucket)) {
            if (!newData().items().containsEntry(bucket, item)
                    && !newData().hasKey(bucket, item.key())
                    && !run.clientData.mayBeErased(item.key())
                    && !newData().contains(item.value())) {
                checkRemoval(item, loss, incoming);
            }
        }
        if (before.status(bucket) == PULLING && after.status(bucket) == SERVING) {
            incoming.filter(run.receivedChunks::isComplete).ifPresent(this::checkInstallation);
        } else if (before.status(bucket) == FROZEN && after.status(bucket) == ABSENT) {
            checkDeletion();
        } else if (before.status(bucket) == SERVING && before.version() == after.version()) {
            incoming.ifPresent(this::checkLateChunk);
        }
    }

    private void checkLateChunk(Handover handover) {
        Set<Item> oldItems = oldData().items().get(bucket);
        for (Item item : Sets.difference(newData().items().get(bucket), oldItems)) {
            if (item.value().equals(run.receivedChunks.records(handover).get(item.key()))) {
                Text facts = Text.of("diagnosis.resets-key", after.server(), item.keyText(), bucket);
                suspect(Harm.WRONG_DATA, STORES, facts, finding -> names(finding, item));
            }
        }
    }

    private void checkRemoval(Item item, Optional<Handover> loss, Optional<Handover> incoming) {
        Address server = after.server();
        boolean hasArrived = incoming.filter(
                        handover -> run.receivedChunks.records(handover).containsKey(item.key()))
                .isPresent();
        boolean hasRepetition = incoming.filter(run::hasRepeatedChunk).isPresent();
        if (before.status(bucket) == PULLING && hasArrived) {
            // the first chunk may replace an old copy of a key that a later chunk brings back
            suspect(
                    Harm.WRONG_DATA,
                    REMOVES,
                    Text.of("diagnosis.removes-received-key", server, item.keyText(), bucket)
                            .breaking(run.orDeletion(hasRepetition ? "4B.10" : "4B.11", after, bucket)),
                    finding -> run.missingAfterArrival.containsEntry(incoming.get(), item));
        } else if (after.status(bucket) == SERVING && before.status(bucket) != PULLING) {
            suspect(
                    Harm.WRONG_DATA,
                    REMOVES,
                    Text.of("diagnosis.removes-served-key", server, item.keyText(), bucket)
                            .breaking(run.orDeletion(hasRepetition ? "4B.10" : "4A.2", after, bucket)),
                    finding -> incoming.isEmpty() || hasArrived || names(finding, item));
        } else if (loss.filter(run::isCopyNeeded).isPresent()) {
            // a copy in another encoding still appears in the chunks
            Handover handover = loss.get();
            suspect(
                    Harm.ANY,
                    REMOVES,
                    Text.of(
                            "diagnosis.removes-frozen-key",
                            server,
                            item.keyText(),
                            bucket,
                            run.explainCopy(after, handover)),
                    finding -> after.status(bucket) == ABSENT
                            || (Harm.WRONG_DATA.fits(finding)
                                    && !run.sentChunks.records(handover).containsKey(item.key())));
        }
    }

    private void checkInstallation(Handover handover) {
        Map<ByteString, ByteString> received = run.receivedChunks.records(handover);
        received.forEach((key, value) -> {
            if (!newData().hasKey(bucket, key)
                    && !run.clientData.mayBeErased(key)
                    && !newData().contains(value)) {
                Item item = new Item(key, value);
                run.missingAfterArrival.put(handover, item);
                suspect(
                        Harm.WRONG_DATA,
                        STORES,
                        Text.of("diagnosis.serves-without-key", after.server(), bucket, item.keyText()),
                        finding -> run.clientData.isLayoutKnown() || names(finding, item));
            }
        });
        for (Item item : newData().items().get(bucket)) {
            if (!received.containsKey(item.key()) && oldData().items().containsEntry(bucket, item)) {
                // a design may keep an old copy beside the bucket
                suspect(
                        Harm.WRONG_DATA,
                        STORES,
                        Text.of("diagnosis.serves-with-old-key", after.server(), bucket, item.keyText()),
                        finding -> names(finding, item));
            }
        }
        long sessions = run.receivedChunks.sessionCount(handover);
        if (newData().sessions().count(bucket) < sessions) {
            suspect(
                    Harm.WRONG_SESSIONS,
                    STORES,
                    Text.of(
                            "diagnosis.serves-without-sessions",
                            after.server(),
                            bucket,
                            newData().sessions().count(bucket),
                            sessions),
                    _ -> true);
        }
    }

    private void checkDeletion() {
        newData().items().get(bucket).stream()
                .findFirst()
                .ifPresent(item -> suspect(
                        Harm.GARBAGE,
                        REMOVES,
                        Text.of("diagnosis.leaves-key", after.server(), bucket, item.keyText()),
                        finding -> holdsAtEnd(data -> data.items().containsEntry(bucket, item))));
        int sessions = newData().sessions().count(bucket);
        if (sessions > 0) {
            suspect(
                    Harm.GARBAGE,
                    Action.calling("State.delete", "State.deleteRange", "State.dropSessions"),
                    Text.of("diagnosis.leaves-sessions", after.server(), bucket, sessions),
                    finding -> holdsAtEnd(data -> data.sessions().contains(bucket)));
        }
    }

    private boolean holdsAtEnd(Predicate<ServerView.Data> condition) {
        return run.viewOf(after.server())
                .flatMap(ServerView::data)
                .filter(condition)
                .isPresent();
    }

    private void suspect(Harm harm, Action action, Text facts, Predicate<Finding> isConfirmed) {
        suspicions.add(bucket, harm, action, facts, isConfirmed);
    }

    private static boolean names(Finding finding, Item item) {
        return ShardAnalyzer.keysIn(finding).anyMatch(item.key()::equals);
    }

    private ServerView.Data oldData() {
        return before.data().orElseThrow();
    }

    private ServerView.Data newData() {
        return after.data().orElseThrow();
    }
}
