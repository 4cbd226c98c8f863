// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.record.PreviousOwnerRecord;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.HashMap;
import java.util.Map;

/**
 * The handovers for which this group has received the whole bucket, but the previous owner has not confirmed yet that
 * it has deleted its frozen copy. These pending deletions are part of the replicated state, so a new leader continues
 * where its predecessor stopped.
 */
public final class PendingDeletions {
    private static final ByteString PREFIX = Keys.ofText("deletion/");
    private static final ByteString PREFIX_END = Keys.ofText("deletion0"); // '0' == '/' + 1

    private final Map<Handover, PreviousOwner> previousOwners = new HashMap<>();
    private final GroupMultimap<Handover> byGroup = new GroupMultimap<>();

    /** Replaces the pending deletions in memory by those in {@code state}. */
    public void load(StateReader state) {
        previousOwners.clear();
        byGroup.clear();
        try (Cursor stored = state.scan(PREFIX, PREFIX_END)) {
            while (stored.hasNext()) {
                StoredRecord entry = stored.next();
                addInMemory(handoverOf(entry.key()), decodeOwner(entry.value()));
            }
        }
    }

    /** Adds a handover. To be called when the last chunk of the bucket has been installed. */
    public void add(Handover handover, PreviousOwner previousOwner, State state) {
        addInMemory(handover, previousOwner);
        state.put(keyOf(handover), previousOwner.encode().toByteString());
    }

    /** Removes a handover, if it is present. To be called when the previous owner has deleted its frozen copy. */
    public void remove(Handover handover, State state) {
        PreviousOwner previousOwner = previousOwners.remove(handover);
        if (previousOwner != null) {
            byGroup.remove(previousOwner.gid(), handover);
            state.delete(keyOf(handover));
        }
    }

    /** The handovers with a pending deletion, by the gid of the previous owner; older versions come first. */
    public GroupMultimap<Handover> byGroup() {
        return byGroup;
    }

    /** The previous owner, which must still delete its frozen copy for {@code handover}. */
    public PreviousOwner previousOwner(Handover handover) {
        return previousOwners.get(handover);
    }

    /** The number of pending deletions. */
    public int size() {
        return previousOwners.size();
    }

    private void addInMemory(Handover handover, PreviousOwner previousOwner) {
        previousOwners.put(handover, previousOwner);
        byGroup.add(previousOwner.gid(), handover);
    }

    private static PreviousOwner decodeOwner(ByteString stored) {
        try {
            return PreviousOwner.decode(PreviousOwnerRecord.parseFrom(stored));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored previous owner is corrupt: " + TextFormat.escapeBytes(stored), e);
        }
    }

    private static ByteString keyOf(Handover handover) {
        return PREFIX.concat(Keys.ofLong(handover.version())).concat(Keys.ofLong(handover.bucket()));
    }

    private static Handover handoverOf(ByteString key) {
        return new Handover((int) Keys.toLong(key, PREFIX.size() + Long.BYTES), Keys.toLong(key, PREFIX.size()));
    }
}
