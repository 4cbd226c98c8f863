// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.multiraft.shard.group.FrozenCopyInfo;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.record.BucketRecord;
import java.util.Optional;

/** Encodes the metadata of buckets for storage. */
final class BucketEncoding {
    private BucketEncoding() {}

    static ByteString encode(BucketMetadata bucket) {
        BucketRecord.Builder encoded = BucketRecord.newBuilder()
                .setStatus(bucket.status())
                .setVersion(bucket.version())
                .setCursor(bucket.cursor());
        bucket.frozenCopyInfo()
                .ifPresent(copy -> encoded.setFrozenCopyVersion(copy.version()).setFrozenCopyNextGid(copy.nextGid()));
        bucket.previousOwner().ifPresent(owner -> encoded.setPreviousOwner(owner.encode()));
        return encoded.build().toByteString();
    }

    /**
     * Decodes the metadata of bucket {@code id}.
     *
     * @throws IllegalStateException if {@code encoded} is corrupt
     */
    static BucketMetadata decode(int id, ByteString encoded) {
        try {
            BucketRecord bucket = BucketRecord.parseFrom(encoded);
            return new BucketMetadata(
                    id,
                    bucket.getStatus(),
                    bucket.getVersion(),
                    Optional.of(new FrozenCopyInfo(bucket.getFrozenCopyVersion(), bucket.getFrozenCopyNextGid()))
                            .filter(copy -> copy.version() != 0),
                    bucket.hasPreviousOwner()
                            ? Optional.of(PreviousOwner.decode(bucket.getPreviousOwner()))
                            : Optional.empty(),
                    bucket.getCursor());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "the stored metadata of bucket " + id + " is corrupt: " + TextFormat.escapeBytes(encoded), e);
        }
    }
}
