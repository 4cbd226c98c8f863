// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.lab4.Model.*;
import io.multiraft.shard.rpc.Chunk;
import java.util.*;

/** The pure state machine of a group: reads the view, returns effects. */
record Machine(long gid) {
    List<Effect> step(View view, Internal entry) {
        return switch (entry) {
            case Adopt(Config next) -> adopt(view, next);
            case Install(Chunk chunk) -> install(view, chunk);
            case Drop(int bucket, long version) -> drop(view, bucket, version);
            case Settle(int bucket, long version) -> List.of(new Forget(bucket, version));
            case Nudge() -> List.of();
        };
    }

    private List<Effect> adopt(View view, Config next) {
        if (next.version() != view.version() + 1 || view.isWaiting()) return List.of();
        Config old = view.config == null ? Config.initial(next.buckets().size()) : view.config;
        List<Effect> effects = new ArrayList<>();
        for (int bucket = 0; bucket < next.buckets().size(); bucket++) {
            long from = old.buckets().get(bucket);
            long to = next.buckets().get(bucket);
            if (from != to) {
                effects.add(new SetSlot(bucket, moved(view.slot(bucket), old, from, to, next.version())));
            }
        }
        effects.add(new SetConfig(next));
        return effects;
    }

    private Slot moved(Slot slot, Config old, long from, long to, long version) {
        if (from == gid) return new Frozen(version, to == Config.UNASSIGNED ? new Here() : new WithOwner());
        Trail trail = from != Config.UNASSIGNED
                ? new Parked(new Source(from, old.groups().get(from), version))
                : switch (slot) {
                    case Away(Trail known) -> known;
                    case Frozen(var _, Trail known) -> known;
                    case Serving _, Arriving _ -> throw new IllegalStateException("not ours: " + slot);
                };
        long copy = slot instanceof Frozen(long since, var _) ? since : 0;
        if (to == gid) {
            return switch (trail) {
                case Nowhere(), Here() -> new Serving(version);
                case Parked(Source source) -> new Arriving(version, source, ByteString.EMPTY, copy);
                case WithOwner() -> throw new IllegalStateException("unassigned, but with an owner");
            };
        }
        Trail after = to == Config.UNASSIGNED ? trail : new WithOwner();
        return copy == 0 ? new Away(after) : new Frozen(copy, after);
    }

    private static List<Effect> install(View view, Chunk chunk) {
        int bucket = chunk.getBucket();
        if (!(view.slot(bucket) instanceof Arriving(long since, Source from, ByteString cursor, var _)))
            return List.of();
        if (chunk.getVersion() != from.version() || !chunk.getCursor().equals(cursor)) return List.of();
        List<Effect> effects = new ArrayList<>();
        if (cursor.isEmpty()) effects.add(new Wipe(bucket));
        effects.add(new Fill(chunk));
        if (chunk.getDone()) {
            effects.add(new SetSlot(bucket, new Serving(since)));
            effects.add(new Owe(new Debt(bucket, from)));
        } else {
            effects.add(new SetSlot(bucket, new Arriving(since, from, chunk.getNextCursor(), 0)));
        }
        return effects;
    }

    private static List<Effect> drop(View view, int bucket, long version) {
        if (!view.hasCopy(bucket, version)) return List.of();
        Slot after = switch (view.slot(bucket)) {
            case Frozen(var _, Trail trail) -> new Away(trail);
            case Arriving(long since, Source from, ByteString cursor, var _) -> new Arriving(since, from, cursor, 0);
            case Slot other -> other;
        };
        return List.of(new Wipe(bucket), new SetSlot(bucket, after));
    }
}
