// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import io.multiraft.grader.text.Text;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.annotation.EnumNaming;

/**
 * What a message carries, in the reader's language.
 *
 * @param title a few words; for a refusal, its reason
 * @param detail may be empty
 */
public record Label(Topic topic, String title, String detail, boolean refusal) {
    /** What a message is about. */
    @EnumNaming(EnumNamingStrategies.LowerCaseStrategy.class)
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
        OTHER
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
