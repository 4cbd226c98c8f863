// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.Arrays;

/** A digest of all messages that one incarnation of a server sends to the grader. */
final class OutputDigest {
    private final Hasher hasher = Hashing.sha256().newHasher();

    /** Adds the message in these bytes. */
    void add(byte[] buffer, int offset, int length) {
        if (buffer[offset] == CallProtocol.THROW) {
            addException(new MessageReader(Arrays.copyOfRange(buffer, offset + 1, offset + length)));
        } else {
            hasher.putInt(length).putBytes(buffer, offset, length);
        }
    }

    /** Tests examine the types and messages of exceptions. Stack traces are omitted: they differ between processes. */
    private void addException(MessageReader in) {
        hasher.putInt(-1); // no other message has this length
        for (Throwable each = Exceptions.read(in); each != null; each = each.getCause()) {
            String text = each.toString();
            hasher.putInt(text.length()).putUnencodedChars(text);
        }
    }

    /** The digest. No more messages can be added afterwards. */
    byte[] finish() {
        return hasher.hash().asBytes();
    }
}
