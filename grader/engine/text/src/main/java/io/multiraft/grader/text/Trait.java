// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

/**
 * Something that code needs to know about a message. An enum lists the traits of one topic, and the entry of a message in
 * the {@link Catalogue} declares those that it has, as in {@code +REMARK}. Code asks with {@link Text#is} or {@link Text#has}.
 */
public interface Trait {
    /** The name in the catalogue. No two traits have the same one. */
    String name();

    /** Whether the message {@code key} declares this trait. The stored key of a deleted message declares none. */
    default boolean isDeclaredBy(String key) {
        return Catalogue.find(key)
                .filter(entry -> entry.traits().contains(name()))
                .isPresent();
    }
}
