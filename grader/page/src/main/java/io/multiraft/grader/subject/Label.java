// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.subject;

import io.multiraft.grader.text.Text;

/**
 * What a message carries, in the reader's language.
 *
 * @param topic {@code vote}, {@code log}, {@code heartbeat}, {@code command}, {@code transaction}, {@code query} for a
 *     configuration, {@code handover}, {@code chunk} of a bucket, or {@code other}
 * @param title a few words; for a refusal, its reason
 * @param detail may be empty
 */
public record Label(String topic, String title, String detail, boolean refusal) {
    static Label of(String topic, String title, String detail) {
        return new Label(topic, title, detail, false);
    }

    static String join(String title, String detail) {
        return detail.isEmpty() ? title : Text.format("subject.with-detail", title, detail);
    }

    /** The title and the detail. */
    public String words() {
        return join(title, detail);
    }
}
