// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import io.multiraft.grader.probe.Recording;
import java.util.function.Supplier;

/**
 * A {@link EventCode.Note} whose words are chosen only if its event gets on the page.
 *
 * @param place null if no recorded line has caused it
 * @param value the bytes of the message that the line has sent, or what it has assigned to a field; otherwise null
 */
public record PendingNote(
        Recording.CallLine place, EventCode.Kind kind, Supplier<String> words, String field, Object value) {
    private static final int MAX_LENGTH = 300;

    public PendingNote(Recording.CallLine place, EventCode.Kind kind, Supplier<String> words, String field) {
        this(place, kind, words, field, null);
    }

    /** The message that the line has sent; otherwise null. */
    public ByteString payload() {
        return kind == EventCode.Kind.MESSAGE ? (ByteString) value : null;
    }

    /** Whether the call is about {@code bucket}, or has changed the element of a collection with this number. */
    boolean mayBeAbout(int bucket) {
        return (place != null && place.bucket() == bucket)
                || Strings.nullToEmpty(field).endsWith("[" + bucket + "]");
    }

    EventCode.Note toNote(boolean isAside) {
        return new EventCode.Note(
                place == null ? 0 : place.line(), kind, Ascii.truncate(words.get(), MAX_LENGTH, "…"), field, isAside);
    }
}
