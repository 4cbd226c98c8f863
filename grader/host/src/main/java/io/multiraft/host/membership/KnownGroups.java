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

    /** {@code other} if it describes the same group with later members; otherwise {@code known}. */
    public static KnownGroup newer(KnownGroup known, KnownGroup other) {
        return isSameGroup(known, other)
                        && other.getMembers().getIndex() > known.getMembers().getIndex()
                ? other
                : known;
    }
}
