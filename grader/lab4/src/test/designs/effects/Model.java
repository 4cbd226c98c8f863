// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.Chunk;
import java.util.*;

/** All values of the design. */
interface Model {
    /** A frozen copy in another group. */
    record Source(long gid, List<Address> servers, long version) {}

    /** Where the newest data of a bucket is, while this group does not own it. */
    sealed interface Trail {}

    record Nowhere() implements Trail {}

    record Here() implements Trail {}

    record WithOwner() implements Trail {}

    record Parked(Source source) implements Trail {}

    /** One bucket, as this group sees it. */
    sealed interface Slot {}

    record Away(Trail trail) implements Slot {}

    record Serving(long since) implements Slot {}

    /** {@code copy} is the version of a frozen copy that is still there, or 0. */
    record Arriving(long since, Source from, ByteString cursor, long copy) implements Slot {}

    record Frozen(long since, Trail trail) implements Slot {}

    /** This group has yet to tell {@code to} that it may delete its copy. */
    record Debt(int bucket, Source to) {}

    /** An entry of the log. */
    sealed interface Entry {}

    record User(KvCommand command) implements Entry {}

    sealed interface Internal extends Entry {}

    record Adopt(Config config) implements Internal {}

    record Install(Chunk chunk) implements Internal {}

    record Drop(int bucket, long version) implements Internal {}

    record Settle(int bucket, long version) implements Internal {}

    record Nudge() implements Internal {}

    /** What the pure machine wants to be done. */
    sealed interface Effect {}

    record SetConfig(Config config) implements Effect {}

    record SetSlot(int bucket, Slot slot) implements Effect {}

    record Wipe(int bucket) implements Effect {}

    record Fill(Chunk chunk) implements Effect {}

    record Owe(Debt debt) implements Effect {}

    record Forget(int bucket, long version) implements Effect {}

    record DebtId(int bucket, long version) {}

    /** The cached metadata. Only {@link Replica} changes it. */
    final class View {
        Config config;
        final NavigableMap<Integer, Slot> slots = new TreeMap<>();
        final Map<DebtId, Debt> debts = new LinkedHashMap<>();

        long version() {
            return config == null ? 0 : config.version();
        }

        Slot slot(int bucket) {
            Slot slot = slots.get(bucket);
            if (slot != null) return slot;
            boolean owned = config != null
                    && bucket >= 0
                    && bucket < config.buckets().size()
                    && config.buckets().get(bucket) != Config.UNASSIGNED;
            return new Away(owned ? new WithOwner() : new Nowhere());
        }

        boolean isWaiting() {
            return slots.values().stream().anyMatch(Arriving.class::isInstance);
        }

        boolean hasCopy(int bucket, long version) {
            return switch (slot(bucket)) {
                case Frozen(long since, var _) -> since == version;
                case Arriving(var _, var _, var _, long copy) -> copy != 0 && copy == version;
                case Away _, Serving _ -> false;
            };
        }

        List<Address> serversOf(Source source) {
            return config.groups().getOrDefault(source.gid(), source.servers());
        }
    }
}
