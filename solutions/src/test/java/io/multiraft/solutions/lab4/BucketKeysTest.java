// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import static io.multiraft.solutions.Cursors.readAll;
import static io.multiraft.storage.Keys.ofText;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.solutions.MemoryState;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** Tests the storage keys of buckets, and {@link BucketView}, which uses them. */
class BucketKeysTest {
    private static final ByteString VALUE = ofText("value");

    /** Random keys, often with bytes that also occur in encoded bucket numbers and in separators. */
    @Provide
    Arbitrary<ByteString> keys() {
        Arbitrary<Byte> bytes = Arbitraries.oneOf(
                Arbitraries.bytes(), Arbitraries.of((byte) 0, (byte) 1, (byte) '/', (byte) '0', (byte) 0xff));
        return bytes.array(byte[].class).ofMaxSize(12).map(ByteString::copyFrom);
    }

    @Provide
    Arbitrary<Integer> buckets() {
        return Arbitraries.oneOf(
                Arbitraries.integers().between(0, Config.MAX_BUCKETS - 1),
                Arbitraries.of(0, 1, 2, 10, 47, 48, 255, 256));
    }

    @Property(seed = "20261125")
    void everyPairOfBucketAndKeyHasItsOwnStorageKey(
            @ForAll("buckets") int bucket,
            @ForAll("keys") ByteString key,
            @ForAll("buckets") int otherBucket,
            @ForAll("keys") ByteString otherKey) {
        assertThat(BucketKeys.clientKey(BucketKeys.of(bucket, key))).isEqualTo(key);
        boolean same = bucket == otherBucket && key.equals(otherKey);
        assertThat(BucketKeys.of(bucket, key).equals(BucketKeys.of(otherBucket, otherKey)))
                .isEqualTo(same);
    }

    @Property(seed = "20261125")
    void scanAndClearStayWithinTheBucket(
            @ForAll("buckets") int bucket,
            @ForAll("keys") ByteString key,
            @ForAll("buckets") int otherBucket,
            @ForAll("keys") ByteString otherKey) {
        MemoryState state = new MemoryState();
        for (int bystander : new int[] {bucket - 1, bucket + 1, otherBucket}) {
            if (bystander >= 0 && bystander != bucket) {
                new BucketView(state, bystander).put(otherKey, VALUE);
                state.addSession(bystander, "client", 1);
            }
        }
        state.put(ofText("status/"), VALUE);
        MemoryState expected = new MemoryState();
        state.records().forEach(expected::put);
        new BucketView(state, bucket).put(key, VALUE);
        state.addSession(bucket, "client", 1);
        assertThat(records(state, bucket)).containsExactly(new StoredRecord(key, VALUE));
        new BucketView(state, bucket).clear();
        assertThat(state.records()).isEqualTo(expected.records());
        assertThat(state.session(bucket, "client")).isEmpty();
        assertThat(state.session(bucket + 1, "client")).contains(1L);
    }

    @Property(seed = "20261125")
    void keysOfABucketKeepTheirOrder(
            @ForAll("buckets") int bucket, @ForAll("keys") ByteString a, @ForAll("keys") ByteString b) {
        assertThat(Integer.signum(compare(BucketKeys.of(bucket, a), BucketKeys.of(bucket, b))))
                .isEqualTo(Integer.signum(compare(a, b)));
    }

    @Test
    void rangeDeletionsStayWithinTheBucket() {
        MemoryState state = new MemoryState();
        BucketView view = new BucketView(state, 3);
        for (String key : List.of("a", "b", "c", "d")) {
            view.put(ofText(key), VALUE);
            new BucketView(state, 4).put(ofText(key), VALUE);
        }
        view.deleteRange(ofText("b"), ofText("d"));
        assertThat(records(state, 3))
                .extracting(each -> each.key().toStringUtf8())
                .containsExactly("a", "d");
        view.deleteRange(ofText("b"), ByteString.EMPTY);
        assertThat(records(state, 3))
                .extracting(each -> each.key().toStringUtf8())
                .containsExactly("a");
        view.delete(ofText("a"));
        assertThat(records(state, 3)).isEmpty();
        assertThat(records(state, 4)).hasSize(4);
    }

    private static int compare(ByteString a, ByteString b) {
        return ByteString.unsignedLexicographicalComparator().compare(a, b);
    }

    /** All records of a bucket. */
    static List<StoredRecord> records(MemoryState state, int bucket) {
        return readAll(new BucketReader(state, bucket).scan(ByteString.EMPTY, ByteString.EMPTY));
    }
}
