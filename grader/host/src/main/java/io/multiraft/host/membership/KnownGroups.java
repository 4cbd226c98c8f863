// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.KnownGroup;
import java.util.Collections;

/** Pure functions on what is known about a group. */
public final class KnownGroups {
    private KnownGroups() {}

    /** Whether both describe the same group, possibly at different times. */
    public static boolean isSameGroup(KnownGroup one, KnownGroup other) {
        return !Collections.disjoint(one.getDirectoriesList(), other.getDirectoriesList());
    }

    /** Whether the group's members have ever changed. */
    public static boolean hasChanged(KnownGroup group) {
        return group.getMembers().getIndex() > 0;
    }

    /** {@code other} if it describes the same group with later members or further addresses; otherwise {@code known}. */
    public static KnownGroup newer(KnownGroup known, KnownGroup other) {
        long lead = other.getMembers().getIndex() - known.getMembers().getIndex();
        boolean isLater = lead > 0 || (lead == 0 && other.getAddressesCount() > known.getAddressesCount());
        return isLater && isSameGroup(known, other) ? other : known;
    }
}
