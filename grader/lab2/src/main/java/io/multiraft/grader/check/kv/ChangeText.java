// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab2.harness.EntryChanges;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes what two servers have stored under one key. An empty value means that the key does not exist. */
record ChangeText(SimNode node, Optional<ByteString> value, SimNode otherNode, Optional<ByteString> otherValue) {
    private static final int MAX_KEY_BYTES = 60;
    private static final int MAX_VALUE_BYTES = 24;
    private static final int BYTES_BEFORE_DIFFERENCE = 8;
    private static final int BYTES_SEEN_AT_A_GLANCE = 4;
    private static final int MAX_COMMAND_CHARACTERS = 120;

    /** Leaves out a command that is long or has an unknown format, because it would only hide the difference. */
    static Text ofEntry(Text command) {
        boolean isLong = command.toString().length() > MAX_COMMAND_CHARACTERS;
        boolean isUnknown = command.has(ServiceTrait.UNDECODED);
        return isLong || isUnknown ? Text.EMPTY : Text.of("kv.content-of-entry", command);
    }

    Text ofRecord(ByteString key, Optional<ByteString> before) {
        return Text.sentences(
                Text.of("kv.record-differs", nameOf(key), contrast(change(value, before), change(otherValue, before))),
                Stream.of(value, otherValue)
                                .allMatch(each -> each.orElse(ByteString.EMPTY).size() > BYTES_SEEN_AT_A_GLANCE)
                        ? Text.of("kv.first-differing-byte", firstDifference())
                        : Text.EMPTY);
    }

    Text ofSession(EntryChanges.SessionKey session, boolean isChanged, boolean isChangedByOther) {
        Text nothing = Text.of("kv.change.none");
        return Text.of(
                "kv.session-differs",
                nameOf(session.key()),
                session.scope(),
                contrast(isChanged ? change(value) : nothing, isChangedByOther ? change(otherValue) : nothing));
    }

    private Text contrast(Text change, Text otherChange) {
        return node.equals(otherNode)
                ? Text.of("kv.change.of-two-times", node, change, otherChange)
                : Text.of("kv.change.of-two-servers", node, change, otherNode, otherChange);
    }

    private Text change(Optional<ByteString> after, Optional<ByteString> before) {
        if (!after.equals(before)) {
            return change(after);
        }
        return after.map(kept -> Text.of("kv.change.kept", show(kept))).orElse(Text.of("kv.change.none"));
    }

    private Text change(Optional<ByteString> after) {
        return after.map(stored -> Text.of("kv.change.stored", show(stored))).orElse(Text.of("kv.change.deleted"));
    }

    /** Of a long value, shows the part in which the two values begin to differ. */
    private Text show(ByteString bytes) {
        if (bytes.size() <= MAX_VALUE_BYTES) {
            return Text.verbatim(FieldText.escaped(bytes));
        }
        int start = Math.max(0, firstDifference() - BYTES_BEFORE_DIFFERENCE);
        return Text.of("kv.change.long-value", excerpt(bytes, start, MAX_VALUE_BYTES), bytes.size());
    }

    private int firstDifference() {
        return Arrays.mismatch(
                value.orElse(ByteString.EMPTY).toByteArray(),
                otherValue.orElse(ByteString.EMPTY).toByteArray());
    }

    /** The key as the pages of a run show it, unless they give only its length. */
    private static String nameOf(ByteString key) {
        String name = FieldText.ofKey(key);
        return key.size() > MAX_KEY_BYTES || name.equals(FieldText.of(key))
                ? excerpt(key, 0, MAX_KEY_BYTES)
                : '"' + name + '"';
    }

    private static String excerpt(ByteString bytes, int start, int maxBytes) {
        int end = Math.min(bytes.size(), start + maxBytes);
        return (start > 0 ? "…" : "")
                + FieldText.escaped(bytes.substring(start, end))
                + (end < bytes.size() ? "…" : "");
    }
}
