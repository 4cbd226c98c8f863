// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.text.Text;
import java.util.Locale;

/**
 * What a message carries, in the reader's language.
 *
 * @param title a few words; for a refusal, its reason
 * @param detail may be empty
 */
public record Label(Topic topic, String title, String detail, boolean refusal) {
    /** What a message is about. */
    public enum Topic {
        VOTE,
        LOG,
        HEARTBEAT,
        COMMAND,
        TRANSACTION,
        /** A query for a configuration. */
        QUERY,
        HANDOVER,
        /** Data of a bucket. */
        CHUNK,
        OTHER;

        /** The name by which scripts and style sheets know it. */
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Label of(Topic topic, String title, String detail) {
        return new Label(topic, title, detail, false);
    }

    static String join(String title, String detail) {
        return detail.isEmpty() ? title : Text.format("describe.with-detail", title, detail);
    }

    /** The title and the detail. */
    public String words() {
        return join(title, detail);
    }
}
