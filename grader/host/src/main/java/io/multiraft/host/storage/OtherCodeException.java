// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import io.multiraft.host.rpc.Author;
import java.util.Map;

/** A data directory was written by other code than is about to read it. That code could take its records for missing. */
public final class OtherCodeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Map<String, Author> needed;

    OtherCodeException(Map<String, Author> needed) {
        super("the data directory was written by other code: " + needed);
        this.needed = Map.copyOf(needed);
    }

    /** For each layer that differs, whose code has written the directory. */
    public Map<String, Author> needed() {
        return needed;
    }
}
