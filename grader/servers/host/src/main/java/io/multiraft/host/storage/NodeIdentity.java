// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.util.Objects;

/**
 * Identifies the node that owns a data directory, so that no node can start with the data of another one.
 *
 * @param kind kind of the node, for example {@code kv}; must not contain whitespace
 * @param id number or address that distinguishes the node from others of its kind; must not contain whitespace
 */
public record NodeIdentity(String kind, String id) {

    public NodeIdentity {
        requireWord(kind);
        requireWord(id);
    }

    /** The reverse of {@link #toString}. */
    static NodeIdentity parse(String text) {
        int blank = text.indexOf(' ');
        return new NodeIdentity(text.substring(0, Math.max(0, blank)), text.substring(blank + 1));
    }

    private static void requireWord(String text) {
        if (Objects.requireNonNull(text, "text").isEmpty()
                || text.chars().anyMatch(each -> Character.isWhitespace(each) || Character.isISOControl(each))) {
            throw new IllegalArgumentException("must be a word without whitespace: '" + text + "'");
        }
    }

    @Override
    public String toString() {
        return kind + " " + id;
    }
}
