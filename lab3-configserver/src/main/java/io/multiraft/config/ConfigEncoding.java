// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.config.rpc.Group;
import io.multiraft.node.Address;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts configurations to and from protobuf messages, which are used in RPCs and in storage. Equal configurations
 * have equal encodings. A configuration with 65,536 buckets and 1,000 groups of three servers takes about 200 KiB.
 */
public final class ConfigEncoding {

    private ConfigEncoding() {}

    /** Encodes {@code config}. */
    public static ConfigRecord encode(Config config) {
        long[] owners = owners(config);
        ConfigRecord.Builder encoded = ConfigRecord.newBuilder().setVersion(config.version());
        for (long gid : owners) {
            encoded.addOwners(gid);
        }
        for (long gid : config.buckets()) {
            encoded.addBuckets(gid == Config.UNASSIGNED ? 0 : Arrays.binarySearch(owners, gid) + 1);
        }
        config.groups().forEach((gid, addresses) -> encoded.addGroups(encodeGroup(gid, addresses)));
        return encoded.build();
    }

    /**
     * Decodes a configuration.
     *
     * @throws IllegalArgumentException if {@code encoded} is not a valid configuration
     */
    public static Config decode(ConfigRecord encoded) {
        Long[] owners = new Long[encoded.getOwnersCount() + 1];
        for (int i = 0; i < owners.length; i++) {
            owners[i] = i == 0 ? Config.UNASSIGNED : encoded.getOwners(i - 1);
        }
        Long[] buckets = new Long[encoded.getBucketsCount()];
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] = ownerAt(owners, encoded.getBuckets(i));
        }
        SortedMap<Long, List<Address>> groups = new TreeMap<>();
        for (Group group : encoded.getGroupsList()) {
            groups.put(group.getGid(), decodeAddresses(group));
        }
        return new Config(encoded.getVersion(), List.of(buckets), groups);
    }

    /** Encodes a group and the addresses of its servers. */
    public static Group encodeGroup(long gid, List<Address> addresses) {
        Group.Builder group = Group.newBuilder().setGid(gid);
        for (Address address : addresses) {
            group.addAddresses(address.text());
        }
        return group.build();
    }

    /**
     * Decodes the addresses of a group's servers.
     *
     * @throws IllegalArgumentException if an address is blank
     */
    public static List<Address> decodeAddresses(Group group) {
        Address[] addresses = new Address[group.getAddressesCount()];
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = new Address(group.getAddresses(i));
        }
        return List.of(addresses);
    }

    /** The groups that own buckets, in ascending order. */
    private static long[] owners(Config config) {
        long[] gids = new long[config.buckets().size()];
        for (int i = 0; i < gids.length; i++) {
            gids[i] = config.buckets().get(i);
        }
        Arrays.sort(gids);
        int count = 0;
        for (long gid : gids) {
            if (gid != Config.UNASSIGNED && (count == 0 || gid != gids[count - 1])) {
                gids[count++] = gid;
            }
        }
        return Arrays.copyOf(gids, count);
    }

    private static Long ownerAt(Long[] owners, int position) {
        if (position < 0 || position >= owners.length) {
            throw new IllegalArgumentException("a bucket refers to owner " + Integer.toUnsignedString(position)
                    + ", but the number of owners is " + (owners.length - 1));
        }
        return owners[position];
    }
}
