// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.ValueExcerpt;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import java.util.Map;

/**
 * A write that the store of a server has executed, with values before and after it.
 *
 * @param before values of all {@link TrackedKeys} in the bucket before the write
 * @param after value of the command's key after the write
 */
public record ExecutedWrite(KvCommand command, Map<ByteString, StoredValue> before, StoredValue after) {

    /** Of a long value, only the first and the last bytes are reported. */
    private static final int PREFIX_BYTES = 20;

    private static final int SUFFIX_BYTES = 60;

    /**
     * The value of a key.
     *
     * @param hash the hash of the whole value; 0 if the key does not exist
     * @param size the size in bytes
     * @param prefix its first bytes, which tell padded values apart
     * @param suffix its last bytes after the prefix, which show what was appended last
     */
    public record StoredValue(long hash, int size, ByteString prefix, ByteString suffix) {

        /** The key does not exist. */
        public static final StoredValue ABSENT = new StoredValue(0, 0, ByteString.EMPTY, ByteString.EMPTY);

        static StoredValue of(ByteString value) {
            long word = value.size();
            for (int i = 0; i < value.size(); i++) {
                word = word * 31 + value.byteAt(i);
            }
            ByteString prefix = value.substring(0, Math.min(value.size(), PREFIX_BYTES));
            ByteString suffix = value.substring(Math.max(prefix.size(), value.size() - SUFFIX_BYTES));
            return new StoredValue(SimRandom.mix(1, word), value.size(), prefix, suffix);
        }

        /** The value as messages show it. */
        public Text text() {
            if (hash == 0) {
                return Text.of("shard.no-value");
            }
            ByteString known = prefix.concat(suffix);
            if (!FieldText.isPrintable(known)) {
                return Text.of("shard.bytes", size);
            } else if (known.size() == size) {
                return Text.verbatim(FieldText.escaped(known));
            }
            String ends = ValueExcerpt.withoutPadding(prefix.toStringUtf8() + "…" + suffix.toStringUtf8());
            return Text.of("result.long-bytes", '"' + ends + '"', size);
        }

        @Override
        public String toString() {
            return text().toString();
        }
    }
}
