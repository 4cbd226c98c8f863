// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.shard.group.FrozenCopyInfo;
import io.multiraft.shard.group.OwnerChange;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import java.util.Optional;

/**
 * The status of a bucket in this group, and what the group must know to transfer it. The data of the bucket is stored
 * separately; see {@link BucketView}.
 *
 * <p>A group adopts every configuration in order, even those that do not concern it. It therefore knows the last owner
 * of each unassigned bucket, and does not have to search older configurations when it gains such a bucket.
 *
 * @param version version of the configuration with which the group last gained or lost the bucket; without meaning if
 *     the status is {@code ABSENT}
 * @param frozenCopyInfo the copy that the group keeps for the new owner after it has lost the bucket. If the group
 *     gains the bucket again and must pull newer data, the first chunk replaces the copy. This is safe: newer data can
 *     be pulled only after the new owner has received the whole copy.
 * @param previousOwner if the status is {@code PULLING}, the group that has the data. If the bucket is unassigned and
 *     its last owner was another group, that group. Otherwise empty.
 * @param cursor if the status is {@code PULLING}, where the next chunk begins; empty for the first chunk
 */
record BucketMetadata(
        int id,
        BucketStatus status,
        long version,
        Optional<FrozenCopyInfo> frozenCopyInfo,
        Optional<PreviousOwner> previousOwner,
        ByteString cursor) {

    /** A bucket that this group does not own and has no data of. */
    static BucketMetadata absent(int id) {
        return new BucketMetadata(id, BucketStatus.ABSENT, 0, Optional.empty(), Optional.empty(), ByteString.EMPTY);
    }

    /** A bucket that this group owns and has all data of. */
    static BucketMetadata serving(int id, long version) {
        return new BucketMetadata(
                id, BucketStatus.SERVING, version, Optional.empty(), Optional.empty(), ByteString.EMPTY);
    }

    boolean is(BucketStatus other) {
        return status == other;
    }

    // ---- changes of the owner -----------------------------------------------------------------------------------

    /**
     * The metadata in group {@code gid} after a change of the owner. Call this only if the current status is not
     * {@code PULLING}.
     */
    BucketMetadata afterOwnerChange(OwnerChange move, long gid) {
        // region 4B (in the skeleton: return move.to() == gid ? serving(id, move.version()) : absent(id);)
        if (is(BucketStatus.PULLING)) {
            throw new IllegalStateException("bucket " + id + " cannot change its owner while it is pulled: " + move);
        }
        if (move.to() == gid) {
            return afterGain(move);
        }
        return move.from() == gid ? afterLoss(move) : afterMoveBetweenOthers(move);
        // endregion
    }

    // region 4B
    private BucketMetadata afterGain(OwnerChange move) {
        if (frozenCopyInfo.filter(FrozenCopyInfo::isUpToDate).isPresent()) {
            return serving(id, move.version()); // rule 4B.16: no other group has owned the bucket since
        }
        if (move.from() != Config.UNASSIGNED) {
            return pulling(move.previousOwner(), move.version());
        }
        if (previousOwner.isPresent()) {
            return pulling(previousOwner.get(), move.version()); // rule 4B.17: the last owner has the data
        }
        return serving(id, move.version()); // rule 4B.4: the bucket never had an owner, so it is empty
    }

    // Rule 4B.14: the frozen copy stays, because the other group may not have received it yet.
    private BucketMetadata pulling(PreviousOwner from, long sinceVersion) {
        return new BucketMetadata(
                id, BucketStatus.PULLING, sinceVersion, frozenCopyInfo, Optional.of(from), ByteString.EMPTY);
    }

    // Rules 4B.3 and 4B.15: the data stays, even if the bucket has no new owner.
    private BucketMetadata afterLoss(OwnerChange move) {
        FrozenCopyInfo copy = new FrozenCopyInfo(move.version(), move.to());
        return new BucketMetadata(
                id, BucketStatus.FROZEN, move.version(), Optional.of(copy), Optional.empty(), ByteString.EMPTY);
    }
    // endregion

    /** The metadata after a change in which this group neither gains nor loses the bucket. */
    private BucketMetadata afterMoveBetweenOthers(OwnerChange move) {
        // region 4B (in the skeleton: return this;)
        // A frozen copy is up to date while it has no next owner, that is, while the bucket is unassigned. The first
        // group that gains the bucket becomes its next owner, and may accept writes. From then on, this group must not
        // serve the copy again (rule 4B.16). Later moves change nothing: only that first group needs the copy.
        Optional<FrozenCopyInfo> copy =
                frozenCopyInfo.map(old -> old.isUpToDate() ? new FrozenCopyInfo(old.version(), move.to()) : old);
        // Rule 4B.17: a configuration does not say who has the data of an unassigned bucket, so remember it here.
        Optional<PreviousOwner> lastOwner =
                move.to() == Config.UNASSIGNED ? Optional.of(move.previousOwner()) : Optional.empty();
        return new BucketMetadata(id, status, version, copy, lastOwner, cursor);
        // endregion
    }

    // ---- transfer of the data -----------------------------------------------------------------------------------

    /** Whether {@code chunk} is the next one to install, not a duplicate or a chunk of another handover. */
    boolean isNextChunk(Chunk chunk) {
        // region 4B: check that the chunk is the next one of this handover
        // Rule 4B.10: the version rejects a chunk of an earlier handover, and the cursor rejects a duplicate.
        return is(BucketStatus.PULLING)
                && previousOwner.orElseThrow().version() == chunk.getVersion()
                && cursor.equals(chunk.getCursor());
        // endregion
    }

    /** The metadata after {@code chunk} has been installed, which must be the {@linkplain #isNextChunk next} one. */
    BucketMetadata afterInstalling(Chunk chunk) {
        // region 4B: record that the chunk has been installed
        // Rule 4B.12: only the last chunk completes the bucket. The first one has replaced the frozen copy (4B.11).
        return chunk.getDone()
                ? serving(id, version)
                : new BucketMetadata(id, status, version, Optional.empty(), previousOwner, chunk.getNextCursor());
        // endregion
    }

    /** Whether the group has a frozen copy for the handover with this version. */
    boolean hasFrozenCopyForHandover(long handoverVersion) {
        return frozenCopyInfo.filter(copy -> copy.version() == handoverVersion).isPresent();
    }

    /** The metadata after the frozen copy has been deleted. */
    BucketMetadata withoutFrozenCopy() {
        BucketStatus newStatus = is(BucketStatus.FROZEN) ? BucketStatus.ABSENT : status;
        return new BucketMetadata(id, newStatus, version, Optional.empty(), previousOwner, cursor);
    }
}
