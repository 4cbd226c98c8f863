// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.shard.group.FrozenCopyInfo;
import io.multiraft.shard.group.OwnerChange;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how the metadata of bucket 7 changes in group 1 when the owner of the bucket changes. */
class BucketMetadataTest {
    private static final List<Address> ADDRESSES = List.of(new Address("a"), new Address("b"));

    /** The cursor of a chunk that begins with the record of key {@code k}; the prefix {@code r} means "records". */
    private static final ByteString CURSOR_AT_K = ByteString.copyFromUtf8("rk");

    private BucketMetadata bucket = BucketMetadata.absent(7);
    private long version;

    /** Changes the owner of the bucket in the next version of the configuration. */
    private BucketMetadataTest changeOwner(long fromGid, long toGid) {
        bucket = bucket.afterOwnerChange(
                new OwnerChange(++version, fromGid, fromGid == 0 ? List.of() : ADDRESSES, toGid), 1);
        assertThat(BucketEncoding.decode(7, BucketEncoding.encode(bucket))).isEqualTo(bucket);
        return this;
    }

    private BucketMetadataTest installLastChunk() {
        Chunk lastChunk = Chunk.newBuilder()
                .setBucket(7)
                .setVersion(bucket.previousOwner().orElseThrow().version())
                .setCursor(bucket.cursor())
                .setDone(true)
                .build();
        assertThat(bucket.isNextChunk(lastChunk)).isTrue();
        bucket = bucket.afterInstalling(lastChunk);
        return this;
    }

    private void assertPulledFrom(long gid, long handoverVersion) {
        assertThat(bucket.status()).isEqualTo(BucketStatus.PULLING);
        assertThat(bucket.previousOwner()).contains(new PreviousOwner(gid, handoverVersion, ADDRESSES));
    }

    @Test
    void aNewBucketIsServedImmediately() {
        changeOwner(0, 1);
        assertThat(bucket).isEqualTo(BucketMetadata.serving(7, 1));
    }

    @Test
    void aBucketGainedFromAnotherGroupIsPulled() {
        changeOwner(0, 2).changeOwner(2, 1);
        assertPulledFrom(2, 2);
        installLastChunk();
        assertThat(bucket).isEqualTo(BucketMetadata.serving(7, 2));
    }

    @Test
    void aLostBucketIsFrozenForTheNewOwner() {
        changeOwner(0, 1).changeOwner(1, 2);
        assertThat(bucket.status()).isEqualTo(BucketStatus.FROZEN);
        assertThat(bucket.frozenCopyInfo()).contains(new FrozenCopyInfo(2, 2));
        assertThat(bucket.withoutFrozenCopy().status()).isEqualTo(BucketStatus.ABSENT);
    }

    @Test
    void theCopyOfAnUnassignedBucketStaysFrozenWhenAnotherGroupGainsIt() {
        changeOwner(0, 1).changeOwner(1, 0);
        assertThat(bucket.frozenCopyInfo()).contains(new FrozenCopyInfo(2, 0));
        changeOwner(0, 3);
        assertThat(bucket.frozenCopyInfo()).contains(new FrozenCopyInfo(2, 3));
        assertThat(bucket.status()).isEqualTo(BucketStatus.FROZEN);
    }

    @Test
    void theLastOwnerServesItsCopyAgainIfNoOtherGroupHasOwnedTheBucket() {
        changeOwner(0, 1).changeOwner(1, 0).changeOwner(0, 1);
        assertThat(bucket).isEqualTo(BucketMetadata.serving(7, 3));
    }

    @Test
    void aCopyIsOutdatedOnceAnotherGroupHasOwnedTheBucket() {
        changeOwner(0, 1).changeOwner(1, 0).changeOwner(0, 2).changeOwner(2, 0).changeOwner(0, 1);
        assertPulledFrom(2, 4);
        assertThat(bucket.frozenCopyInfo()).contains(new FrozenCopyInfo(2, 2));
    }

    @Test
    void anUnassignedBucketIsPulledFromItsLastOwner() {
        changeOwner(0, 2).changeOwner(2, 3).changeOwner(3, 0).changeOwner(0, 1);
        assertPulledFrom(3, 3);
    }

    @Test
    void aReturnedBucketKeepsItsCopyUntilTheFirstChunkIsInstalled() {
        changeOwner(0, 1).changeOwner(1, 2).changeOwner(2, 1);
        assertPulledFrom(2, 3);
        assertThat(bucket.hasFrozenCopyForHandover(2)).isTrue();
        bucket = bucket.afterInstalling(
                Chunk.newBuilder().setNextCursor(CURSOR_AT_K).build());
        assertThat(bucket.hasFrozenCopyForHandover(2)).isFalse();
        assertThat(bucket.cursor()).isEqualTo(CURSOR_AT_K);
    }

    @Test
    void onlyTheNextChunkOfTheCurrentHandoverIsAccepted() {
        changeOwner(0, 2).changeOwner(2, 1);
        Chunk first =
                Chunk.newBuilder().setVersion(2).setNextCursor(CURSOR_AT_K).build();
        assertThat(bucket.isNextChunk(first)).isTrue();
        assertThat(bucket.isNextChunk(first.toBuilder().setVersion(1).build())).isFalse();
        bucket = bucket.afterInstalling(first);
        assertThat(bucket.isNextChunk(first)).isFalse();
        installLastChunk();
        assertThat(bucket.isNextChunk(first)).isFalse();
    }

    @Test
    void aBucketCannotMoveWhileItIsPulled() {
        changeOwner(0, 2).changeOwner(2, 1);
        assertThatThrownBy(() -> changeOwner(1, 3))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("bucket 7");
    }

    @Test
    void anUninvolvedGroupRemembersThePreviousOwnerOnlyWhileTheBucketIsUnassigned() {
        changeOwner(0, 2).changeOwner(2, 3);
        assertThat(bucket).isEqualTo(BucketMetadata.absent(7));
        changeOwner(3, 0);
        assertThat(bucket.previousOwner()).contains(new PreviousOwner(3, 3, ADDRESSES));
        changeOwner(0, 2);
        assertThat(bucket.previousOwner()).isEqualTo(Optional.empty());
    }
}
