// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/** The small values that survive a restart: the current term and the latest vote. */
final class StableStore {
    private static final String KEYSPACE = "stable";
    private static final ByteString CURRENT_TERM = Keys.ofText("current-term");
    private static final ByteString VOTE_TERM = Keys.ofText("vote-term");
    private static final ByteString VOTE_CANDIDATE = Keys.ofText("vote-candidate");

    private final Storage storage;
    private long currentTerm;

    StableStore(Storage storage) {
        this.storage = storage;
        currentTerm = number(CURRENT_TERM);
    }

    long currentTerm() {
        return currentTerm;
    }

    void setCurrentTerm(long term) {
        currentTerm = term;
        storage.write(Durability.DURABLE, WriteBatch.put(KEYSPACE, CURRENT_TERM, Keys.ofLong(term)));
    }

    /** The vote of the current term. A vote is stored with its term, so it never has to be erased. */
    Optional<Address> currentVote() {
        if (number(VOTE_TERM) != currentTerm) {
            return Optional.empty();
        }
        return storage.get(KEYSPACE, VOTE_CANDIDATE).map(text -> new Address(text.toStringUtf8()));
    }

    void persistVote(Address candidate) {
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder()
                        .put(KEYSPACE, VOTE_TERM, Keys.ofLong(currentTerm))
                        .put(KEYSPACE, VOTE_CANDIDATE, Keys.ofText(candidate.text()))
                        .build());
    }

    private long number(ByteString key) {
        return storage.get(KEYSPACE, key).map(value -> Keys.toLong(value, 0)).orElse(0L);
    }
}
