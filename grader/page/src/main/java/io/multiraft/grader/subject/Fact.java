// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.subject;

import com.google.protobuf.ByteString;

/**
 * A part of the replicated state of a server.
 *
 * @param kind {@code value}, {@code session}, {@code version} of the configuration, {@code lock}, {@code record} of a
 *     transaction, {@code primary} for its record in the primary bucket, or {@code decision} for the record of a commit
 * @param id the same on all servers, and after each change; for example {@code value:k}
 * @param bucket {@link #NO_BUCKET} if the server has no buckets
 * @param text in the reader's language
 */
public record Fact(String kind, String id, int bucket, String text) {
    static final int NO_BUCKET = -1;

    /** The id of the value of {@code key}. */
    public static String idOfValue(ByteString key) {
        return "value:" + RunNames.word(key);
    }
}
