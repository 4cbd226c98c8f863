// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.listing.rpc.KeyAndValue;
import io.multiraft.grader.listing.rpc.Page;
import io.multiraft.grader.listing.rpc.PageRequest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.storage.Keys;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads buckets page by page from a {@link ListingStore}. A store without buckets counts as a single bucket. */
public final class KeyLister {
    /** For each bucket, a key that belongs to it, and that no transaction has a reason to lock. */
    private final ByteString[] routingKeys;

    private final boolean withValues;
    private final Consumer<List<KeyAndValue>> onPage;

    /** Creates a lister that passes the entries of each page to {@code onPage}. */
    public KeyLister(int bucketCount, boolean withValues, Consumer<List<KeyAndValue>> onPage) {
        this.routingKeys = new ByteString[bucketCount];
        this.withValues = withValues;
        this.onPage = onPage;
        for (int number = 0, missing = bucketCount; missing > 0; number++) {
            ByteString key = ListingStore.MARKER.concat(Keys.ofLong(number));
            int bucket = Key2BucketID.of(key, bucketCount);
            if (routingKeys[bucket] == null) {
                routingKeys[bucket] = key;
                missing--;
            }
        }
    }

    /** A lister that passes the keys with {@link LostValues} to {@code onLost}, and leaves them out of its pages. */
    public KeyLister withoutLostValues(Consumer<ByteString> onLost) {
        return new KeyLister(bucketCount(), withValues, page -> {
            page.stream().filter(LostValues::isLost).forEach(entry -> onLost.accept(entry.getKey()));
            onPage.accept(
                    page.stream().filter(entry -> !LostValues.isLost(entry)).toList());
        });
    }

    /** A lister that also counts its keys in {@code count}. */
    public KeyLister counting(LongAdder count) {
        return new KeyLister(bucketCount(), withValues, onPage.andThen(page -> count.add(page.size())));
    }

    /** The number of buckets in the cluster. */
    public int bucketCount() {
        return routingKeys.length;
    }

    /** The locks and records of {@code bucket}. */
    public UnfinishedTransactions unfinishedIn(int bucket, Function<KvCommand, KvResult> store) {
        return UnfinishedTransactions.inBucketOf(routingKeys[bucket], get -> requireResult(bucket, store.apply(get)));
    }

    /**
     * Waits until {@code bucket} stores the writes of all transactions that have committed by now. Such a write may still
     * be in a lock, where no page shows it, but a plain Get waits for it.
     *
     * @throws IncompleteException if a key stays locked
     */
    public void awaitTransactions(int bucket, Function<KvCommand, KvResult> store) {
        for (ByteString key : unfinishedIn(bucket, store).lockedKeys()) {
            if (store.apply(KvCommands.command(Operation.GET, key, ByteString.EMPTY)) instanceof KvResult.GaveUp) {
                throw new IncompleteException(Text.format("export.stays-locked", bucket));
            }
        }
    }

    /**
     * Lists {@code bucket} with Gets that {@code store} executes.
     *
     * @throws IncompleteException if a page cannot be read or cannot be right
     */
    public void list(int bucket, Function<KvCommand, KvResult> store) {
        ByteString cursor = ByteString.EMPTY;
        Page page;
        do {
            page = fetch(bucket, cursor, store);
            requireUsable(page, bucket, cursor);
            onPage.accept(page.getEntriesList());
            cursor = page.getNextCursor();
        } while (!page.getDone());
    }

    private Page fetch(int bucket, ByteString cursor, Function<KvCommand, KvResult> store) {
        PageRequest request = PageRequest.newBuilder()
                .setNonce(ThreadLocalRandom.current().nextLong() | 1)
                .setCursor(cursor)
                .setWithValues(withValues)
                .build();
        KvResult result = store.apply(KvCommands.command(
                Operation.GET, routingKeys[bucket], ListingStore.MARKER.concat(request.toByteString())));
        return pageIn(requireResult(bucket, result))
                .filter(page -> page.getNonce() == request.getNonce())
                .orElseThrow(() -> new IncompleteException(Text.format("export.not-supported")));
    }

    private KvResult requireResult(int bucket, KvResult result) {
        if (result instanceof KvResult.GaveUp gaveUp) {
            throw new IncompleteException(
                    routingKeys.length == 1
                            ? Text.format("export.no-page", gaveUp.reason())
                            : Text.format("export.no-page-of-bucket", bucket, gaveUp.reason()));
        }
        return result;
    }

    private static Optional<Page> pageIn(KvResult result) {
        try {
            return result instanceof KvResult.Found found
                    ? Optional.of(Page.parseFrom(found.value()))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // the stored value of the routing key
        }
    }

    private void requireUsable(Page page, int bucket, ByteString cursor) {
        if (page.getUnknownLayout()) {
            throw new IncompleteException(Text.format("export.unknown-layout"));
        } else if (page.hasException()) {
            throw new IncompleteException(Text.format("export.code-failed", page.getException()));
        }
        boolean advances = page.getDone()
                || !(page.getNextCursor().isEmpty() || page.getNextCursor().equals(cursor));
        if (!advances
                || page.getEntriesList().stream()
                        .anyMatch(entry -> Key2BucketID.of(entry.getKey(), routingKeys.length) != bucket)) {
            throw new IncompleteException(Text.format("export.wrong-scan", bucket));
        }
    }
}
