// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import io.multiraft.node.Address;
import io.multiraft.shard.record.PreviousOwnerRecord;
import java.util.List;

/**
 * The previous owner of a bucket, from which the new owner pulls the data.
 *
 * @param gid gid of the previous owner
 * @param version version of the configuration with which it lost the bucket
 * @param addresses addresses of its servers when it lost the bucket; the group may have left the cluster since
 */
public record PreviousOwner(long gid, long version, List<Address> addresses) {

    /** Copies the list. */
    public PreviousOwner {
        addresses = List.copyOf(addresses);
    }

    /** Encodes this object for storage. */
    public PreviousOwnerRecord encode() {
        return PreviousOwnerRecord.newBuilder()
                .setGid(gid)
                .setVersion(version)
                .addAllAddresses(addresses.stream().map(Address::text).toList())
                .build();
    }

    /** Decodes a record that {@link #encode} has created. */
    public static PreviousOwner decode(PreviousOwnerRecord stored) {
        return new PreviousOwner(
                stored.getGid(),
                stored.getVersion(),
                stored.getAddressesList().stream().map(Address::new).toList());
    }
}
