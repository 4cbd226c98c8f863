// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.base.Ascii;
import io.multiraft.grader.probe.Recording;
import java.util.function.Supplier;

/**
 * A {@link EventCode.Note} whose words are chosen only if its event gets on the page.
 *
 * @param place null if no recorded line has caused it
 */
public record PendingNote(Recording.CallLine place, EventCode.Kind kind, Supplier<String> words, String field) {
    private static final int MAX_LENGTH = 300;

    EventCode.Note toNote() {
        return new EventCode.Note(
                place == null ? 0 : place.line(), kind, Ascii.truncate(words.get(), MAX_LENGTH, "…"), field);
    }
}
