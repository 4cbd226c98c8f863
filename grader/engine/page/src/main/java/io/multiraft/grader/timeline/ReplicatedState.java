// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.describe.Description;
import io.multiraft.grader.describe.Fact;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.describe.ServerFacts;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** What is known about the layers above Raft on a server: its buckets, and the {@link Fact}s of its replicated state. */
final class ReplicatedState {
    private static final int MAX_CHANGES = 6;
    private static final NodeEvent STATUS_REQUEST = new NodeEvent.Request(
            -1,
            new Address("grader"),
            ShardKvServiceGrpc.getStatusMethod().getFullMethodName(),
            StatusRequest.getDefaultInstance().toByteString());

    /** A bucket as a page shows it. {@code from}, the previous owner, and {@code records} are 0 if not reported. */
    record ShownBucket(int bucket, String status, long version, long from, long records) {}

    private final SimNode node;
    private final RunNames names;
    private final ServerFacts facts;
    private StatusReply status;
    private List<Object> bucketsOfFacts = List.of();
    private boolean isReadable;

    ReplicatedState(SimNode node, RunNames names) {
        this.node = node;
        this.names = names;
        this.facts = new ServerFacts(names);
    }

    /** Empty if this is not a server of lab 4. */
    Optional<StatusReply> status() {
        return Optional.ofNullable(status);
    }

    void queryStatus(Event event, long nowMicros) {
        long before = status().map(StatusReply::getConfigVersion).orElse(0L);
        try {
            for (NodeEffect effect : node.query(STATUS_REQUEST, nowMicros)) {
                if (effect instanceof NodeEffect.Reply reply) {
                    status = complete(StatusReply.parseFrom(reply.payload()));
                }
            }
        } catch (InvalidProtocolBufferException | RuntimeException | StackOverflowError e) {
            status = null;
        }
        long version = status().map(StatusReply::getConfigVersion).orElse(before);
        if (version != before) {
            String key = version > before ? "page.adopts-configuration" : "page.configuration-falls";
            event.markTerm(MarkKind.CONFIG, Text.format(key, version), version);
        }
    }

    /** A server need not report its gid and the number of buckets, so they are taken from its name and from the run. */
    private StatusReply complete(StatusReply reported) {
        Long gid = Longs.tryParse(node.address().text().replaceFirst("^g(\\d+)-.*", "$1"));
        return reported.toBuilder()
                .setGid(gid == null ? reported.getGid() : gid)
                .setBucketCount(
                        reported.getBucketCount() == 0 && reported.getConfigVersion() > 0
                                ? names.bucketCount()
                                : reported.getBucketCount())
                .build();
    }

    /** Reads the replicated state if {@code event} may have changed it, and marks the event with the changes. */
    void readFacts(Event event, boolean hasWritten) {
        boolean isReplaced = event.kind == EventKind.START || event.hasMark(MarkKind.SNAPSHOT);
        // code that is graded in isolation has no objects here, and cannot be asked anything else than its run has
        List<Object> objects = node.objectsUnderTest();
        Optional<ShownState> shown = objects.stream()
                .filter(ShownState.class::isInstance)
                .map(ShownState.class::cast)
                .findFirst();
        boolean mayHaveChanged = isReplaced
                || hasWritten
                || event.hasMark(MarkKind.APPLY)
                || (facts.current().isEmpty() && !facts.isTooLarge());
        isReadable = shown.isPresent() && objects.size() > 1;
        if (!isReadable || !mayHaveChanged) {
            return;
        }
        StatusReply buckets = status().orElse(StatusReply.getDefaultInstance());
        List<Object> before = bucketsOfFacts;
        bucketsOfFacts = buckets.getBucketsList().stream()
                .<Object>map(each -> List.of(each.getBucket(), each.getStatus()))
                .toList();
        // Only the state after the last entry is seen: a lock that has another owner now may have been released first.
        boolean appliesSeveral = event.marks.stream()
                .anyMatch(mark -> mark.kind() == MarkKind.APPLY && mark.firstIndex() < mark.lastIndex());
        List<Description> changes =
                facts.update(shown.get(), buckets, isReplaced || appliesSeveral || !before.equals(bucketsOfFacts));
        changes.stream().limit(MAX_CHANGES).forEach(change -> event.mark(change.kind(), change.text()));
        if (changes.size() > MAX_CHANGES) {
            event.mark(MarkKind.VALUE, Text.format("page.more-changes", changes.size() - MAX_CHANGES));
        }
    }

    /** Events were left out, so the next reading of the facts describes no changes. */
    void forgetFacts() {
        facts.forget();
    }

    Optional<List<Fact>> facts() {
        return facts.current();
    }

    /** Whether a handler with these {@code effects} has stored the value that {@code key} already had. */
    boolean hasRewritten(ByteString key, List<NodeEffect> effects) {
        return facts.hasChanged(key).equals(Optional.of(false))
                && effects.stream()
                        .flatMap(effect -> effect instanceof NodeEffect.Write write
                                ? write.batch().operations().stream()
                                : Stream.empty())
                        .anyMatch(operation -> operation instanceof WriteBatch.Put put && facts.isWrittenBy(key, put));
    }

    /** Says that the write to {@code key} which was just applied has had no effect; empty unless that can be seen. */
    Optional<Text> lackOfEffectOn(ByteString key) {
        Optional<Boolean> hasChanged = facts.hasChanged(key);
        if (hasChanged.isPresent()) {
            return hasChanged.get() ? Optional.empty() : Optional.of(Text.of("page.unchanged", names.key(key)));
        }
        return status().filter(known -> known.getBucketCount() > 0 && known.getNextBucket() == 0)
                .map(known -> Key2BucketID.of(key, known.getBucketCount()))
                .filter(bucket -> status.getBucketsList().stream()
                        .noneMatch(each -> each.getBucket() == bucket && each.getStatus() == BucketStatus.SERVING))
                .map(bucket -> Text.of("page.not-served", bucket));
    }

    /** Null if the facts are known, or if the node has none. */
    private String whyNoFacts() {
        if (facts.current().isPresent() || (!isReadable && status == null)) {
            return null;
        } else if (!isReadable) {
            return Text.format("page.data-not-offered");
        }
        return Text.format(facts.isTooLarge() ? "page.data-too-large" : "page.data-not-read");
    }

    /** Passes on each part of the state, with its key in {@link Event#state}; null for one that is not known. */
    void forEachPart(BiConsumer<String, Object> action) {
        action.accept("hasFacts", facts.current().isPresent() ? true : null);
        action.accept("whyNoFacts", whyNoFacts());
        if (status != null) {
            action.accept("configuration", status.getConfigVersion());
            action.accept(
                    "buckets",
                    status.getBucketsList().stream()
                            .map(each -> new ShownBucket(
                                    each.getBucket(),
                                    Ascii.toLowerCase(each.getStatus().name()),
                                    each.getVersion(),
                                    each.getFromGid(),
                                    each.getRecords()))
                            .toList());
        }
    }
}
