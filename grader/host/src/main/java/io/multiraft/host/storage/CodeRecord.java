// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Maps;
import io.multiraft.host.rpc.Author;
import io.multiraft.host.rpc.Identity;
import java.util.Map;

/**
 * The part of the {@link IdentityRecord} that says, for each layer, whose code has written a data directory. A directory
 * that has data but no such record never gets one: the code that opens it next need not be the code that has written it.
 */
public final class CodeRecord {
    private CodeRecord() {}

    /**
     * Records {@code code} as long as the node has stored nothing. From then on, it must stay the same.
     *
     * @throws OtherCodeException if it has changed
     */
    public static void recordOrRequire(LevelDbStorage storage, Map<String, Author> code) {
        Identity stored = IdentityRecord.readOrCreate(storage);
        if (storage.hasKeyspacesOtherThan(IdentityRecord.KEYSPACE)) {
            require(stored, code);
        } else if (!stored.getCodeMap().equals(code)) {
            IdentityRecord.write(
                    storage, stored.toBuilder().clearCode().putAllCode(code).build());
        }
    }

    /** Throws an {@link OtherCodeException} if other code than {@code code} is known to have written the directory. */
    public static void require(Identity stored, Map<String, Author> code) {
        Map<String, Author> needed = differences(stored.getCodeMap(), code);
        if (!needed.isEmpty()) {
            throw new OtherCodeException(needed);
        }
    }

    /** The entries of {@code one} for whose layers {@code other} names another author. */
    public static Map<String, Author> differences(Map<String, Author> one, Map<String, Author> other) {
        return Maps.filterEntries(one, each -> other.getOrDefault(each.getKey(), each.getValue()) != each.getValue());
    }
}
