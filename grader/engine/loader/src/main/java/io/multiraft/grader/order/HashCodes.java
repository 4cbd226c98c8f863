// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import io.multiraft.grader.text.Text;
import java.util.Arrays;

/** Replaces the methods with which code under test computes hash codes. */
public final class HashCodes {
    private HashCodes() {}

    /** {@code value.hashCode()} and {@code Objects.hashCode}. */
    public static int hashCode(Object value) {
        return ValueHash.current().of(value);
    }

    /** {@code Objects.hash} and {@code Arrays.hashCode}. */
    public static int hash(Object[] values) {
        return values == null ? 0 : ValueHash.current().ofSequence(Arrays.asList(values));
    }

    /**
     * Like {@link #hashCode(Object)}, outside of a method {@code hashCode}. There, the result does not only find a key in
     * a table, so it must not depend on the identity of an object.
     */
    public static int repeatableHashCode(Object value) {
        ValueHash hashes = ValueHash.current();
        long before = hashes.identityUses();
        int hash = hashes.of(value);
        if (hashes.identityUses() != before) {
            throw new IllegalStateException(Text.english("load.identity-hash"));
        }
        return hash;
    }

    /** The same for {@link #hash}. */
    public static int repeatableHash(Object[] values) {
        return values == null ? 0 : repeatableHashCode(Arrays.asList(values));
    }
}
