// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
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

    /** Only the last bytes of a long value are reported. */
    private static final int MAX_SUFFIX_BYTES = 60;

    /**
     * The value of a key.
     *
     * @param hash the hash of the whole value; 0 if the key does not exist
     * @param size the size in bytes
     * @param suffix last bytes of the value, for messages
     */
    public record StoredValue(long hash, int size, ByteString suffix) {

        /** The key does not exist. */
        public static final StoredValue ABSENT = new StoredValue(0, 0, ByteString.EMPTY);

        static StoredValue of(ByteString value) {
            long word = value.size();
            for (int i = 0; i < value.size(); i++) {
                word = word * 31 + value.byteAt(i);
            }
            return new StoredValue(
                    SimRandom.mix(1, word),
                    value.size(),
                    value.substring(Math.max(0, value.size() - MAX_SUFFIX_BYTES)));
        }

        /** The value as messages show it. */
        public Text text() {
            if (hash == 0) {
                return Text.of("shard.no-value");
            }
            Text end = FieldText.describe(suffix);
            return suffix.size() < size ? Text.of("shard.long-value", size, end) : end;
        }

        @Override
        public String toString() {
            return text().toString();
        }
    }
}
