// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.Leftovers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** What the transactions that have not finished hold in one bucket. */
public record UnfinishedTransactions(List<ByteString> lockedKeys, int recordCount) {
    /**
     * Reads the bucket of {@code key} with Gets that {@code store} executes.
     *
     * @throws IncompleteException if one has no result
     */
    public static UnfinishedTransactions inBucketOf(ByteString key, Function<KvCommand, KvResult> store) {
        return ofPages(cursor -> {
            KvResult result = store.apply(TxnCommands.inspect(key, cursor));
            if (result instanceof KvResult.GaveUp gaveUp) {
                throw new IncompleteException(gaveUp.reason());
            }
            return TxnCommands.leftoversIn(result instanceof KvResult.Found found ? found.value() : ByteString.EMPTY);
        });
    }

    /** Collects the pages that {@code pages} returns for each cursor. */
    public static UnfinishedTransactions ofPages(Function<ByteString, Leftovers> pages) {
        List<ByteString> lockedKeys = new ArrayList<>();
        int recordCount = 0;
        Set<ByteString> cursors = new HashSet<>();
        // the last page leads back to the empty cursor, and a wrong scan in the code of a lab to any other
        for (ByteString cursor = ByteString.EMPTY; cursors.add(cursor); ) {
            Leftovers page = pages.apply(cursor);
            lockedKeys.addAll(page.getLockedKeysList());
            recordCount += page.getRecordsCount();
            cursor = page.getNextCursor();
        }
        return new UnfinishedTransactions(lockedKeys, recordCount);
    }

    /** Whether the bucket has neither locks nor records. */
    public boolean isEmpty() {
        return lockedKeys.isEmpty() && recordCount == 0;
    }
}
