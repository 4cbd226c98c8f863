// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.*;
import io.multiraft.config.rpc.*;
import io.multiraft.node.Address;
import io.multiraft.service.*;
import io.multiraft.storage.*;
import java.util.*;

/** One key per version, newest first. Every eighth version is a key frame; the others are deltas. Nothing is cached. */
final class DeltaHistory {
    private static final ByteString FULL = Keys.ofText("F");
    private static final ByteString DELTA = Keys.ofText("D");

    private static ByteString key(long version) {
        return Keys.ofText("v").concat(Keys.ofLong(Long.MAX_VALUE - version));
    }

    static void append(State state, Config old, Config next) {
        ByteString value = FULL.concat(ConfigEncoding.encode(next).toByteString());
        if (next.version() % 8 != 1) {
            // a delta: pairs of bucket and owner, and groups; a group without addresses has left
            ConfigRecord.Builder delta = ConfigRecord.newBuilder().setVersion(next.version());
            for (int b = 0; b < next.buckets().size(); b++) {
                if (!next.buckets().get(b).equals(old.buckets().get(b))) {
                    delta.addBuckets(b).addOwners(next.buckets().get(b));
                }
            }
            next.groups().forEach((gid, addresses) -> {
                if (!old.groups().containsKey(gid)) {
                    delta.addGroups(ConfigEncoding.encodeGroup(gid, addresses));
                }
            });
            for (long gid : old.groups().keySet()) {
                if (!next.groups().containsKey(gid)) {
                    delta.addGroups(Group.newBuilder().setGid(gid));
                }
            }
            ByteString small = DELTA.concat(delta.build().toByteString());
            value = small.size() < value.size() ? small : value;
        }
        state.put(key(next.version()), value);
    }

    static Optional<Config> load(StateReader state, long version, int nBuckets) {
        if (version == 0) {
            return Optional.of(Config.initial(nBuckets));
        }
        Deque<ConfigRecord> chain = new ArrayDeque<>();
        try (Cursor cursor = state.scan(key(version == -1 ? Long.MAX_VALUE : version), Keys.ofText("w"))) {
            while (cursor.hasNext()) {
                ByteString value = cursor.next().value();
                chain.push(ConfigRecord.parseFrom(value.substring(1)));
                if (value.startsWith(FULL)) {
                    break;
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
        if (chain.isEmpty()) {
            return version == -1 ? Optional.of(Config.initial(nBuckets)) : Optional.empty();
        }
        long found = chain.getLast().getVersion();
        if (version != -1 && found != version) {
            return Optional.empty();
        }
        Config base = ConfigEncoding.decode(chain.pop());
        List<Long> owners = new ArrayList<>(base.buckets());
        SortedMap<Long, List<Address>> groups = new TreeMap<>(base.groups());
        for (ConfigRecord delta : chain) {
            for (int i = 0; i < delta.getBucketsCount(); i++) {
                owners.set(delta.getBuckets(i), delta.getOwners(i));
            }
            for (Group group : delta.getGroupsList()) {
                if (group.getAddressesCount() == 0) {
                    groups.remove(group.getGid());
                } else {
                    groups.put(group.getGid(), ConfigEncoding.decodeAddresses(group));
                }
            }
        }
        return Optional.of(new Config(found, owners, groups));
    }
}
