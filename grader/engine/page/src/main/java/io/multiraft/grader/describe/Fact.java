// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.annotation.EnumNaming;

/**
 * A part of the replicated state of a server.
 *
 * @param id the same on all servers, and after each change; for example {@code value:k}
 * @param bucket {@link #NO_BUCKET} if the server has no buckets
 * @param text in the reader's language
 */
public record Fact(Kind kind, String id, int bucket, String text) {
    static final int NO_BUCKET = -1;

    /** What a fact is about. */
    @EnumNaming(EnumNamingStrategies.LowerCaseStrategy.class)
    public enum Kind {
        VALUE(MarkKind.VALUE),
        SESSION(MarkKind.SESSION),
        /** A version of the configuration. */
        VERSION(MarkKind.VERSION),
        LOCK(MarkKind.LOCK),
        /** The record of a prepared transaction. */
        RECORD(MarkKind.RECORD),
        /** That record in the primary bucket. */
        PRIMARY(MarkKind.PRIMARY),
        /** The record of a commit. */
        DECISION(MarkKind.DECISION);

        /** The mark of an event that changes such a fact. */
        final MarkKind mark;

        Kind(MarkKind mark) {
            this.mark = mark;
        }
    }

    /** The id of the value of the key with this {@code name}. */
    public static String idOfValue(String name) {
        return "value:" + name;
    }
}
