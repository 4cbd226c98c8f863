// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import com.google.protobuf.ByteString;
import java.util.zip.CRC32;

/** Maps each key to a bucket (book, chapter 6). All clients and servers must use this mapping. */
public final class Key2BucketID {

    private Key2BucketID() {}

    /**
     * Returns the bucket of {@code key}: the CRC-32 checksum of the key, as an unsigned number, modulo
     * {@code nBuckets}.
     *
     * @param nBuckets number of buckets in the cluster, at least 1
     */
    public static int of(ByteString key, int nBuckets) {
        CRC32 checksum = new CRC32();
        checksum.update(key.toByteArray());
        return (int) (checksum.getValue() % nBuckets);
    }
}
