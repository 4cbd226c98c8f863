// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Code;
import io.multiraft.host.rpc.Generation;
import io.multiraft.host.rpc.KnownGroup;
import java.util.Collections;
import java.util.Map;

/** Pure functions on what is known about a group. */
public final class KnownGroups {
    /** The layer that chooses the format of the records that move with a bucket. */
    public static final String STORE_LAYER = "kv";

    private KnownGroups() {}

    /**
     * Whether two servers or groups are known to run different code in {@code layer}. Two versions of one repository count
     * as the same code, and so do two repositories with the same sources.
     */
    public static boolean differ(String layer, Map<String, Code> ofOne, Map<String, Code> ofOther) {
        Code one = ofOne.get(layer);
        Code other = ofOther.get(layer);
        return one != null
                && other != null
                && !one.getRepository().equals(other.getRepository())
                && !one.getVersion().equals(other.getVersion());
    }

    /** Whether both describe the same group, possibly at different times. */
    public static boolean isSameGroup(KnownGroup one, KnownGroup other) {
        return !Collections.disjoint(one.getDirectoriesList(), other.getDirectoriesList());
    }

    /** Whether {@code group} has the directories of a majority. Every other such description shares one of them. */
    public static boolean isComplete(KnownGroup group) {
        return 2 * group.getDirectoriesCount() > group.getMembers().getVotersCount();
    }

    /** Whether the group's members have ever changed. */
    public static boolean hasChanged(KnownGroup group) {
        return group.getMembers().getIndex() > 0;
    }

    /** Whether the group's directories are lost, and no empty servers have taken their place yet. */
    public static boolean isForgotten(KnownGroup group) {
        return group.hasGeneration() && group.getDirectoriesCount() == 0;
    }

    /** Whether {@code group} belongs to a generation before {@code generation}. */
    public static boolean isLost(KnownGroup group, Generation generation) {
        return !Collections.disjoint(group.getDirectoriesList(), generation.getLostDirectoriesList());
    }

    /**
     * {@code other} if it has taken the place of {@code known}, or describes the same group with later members or further
     * addresses; otherwise {@code known}.
     */
    public static KnownGroup newer(KnownGroup known, KnownGroup other) {
        if (isLost(known, other.getGeneration())) {
            return other;
        } else if (isForgotten(known)) {
            return other.getGeneration().getNumber() >= known.getGeneration().getNumber() ? other : known;
        }
        long lead = other.getMembers().getIndex() - known.getMembers().getIndex();
        boolean isLater = lead > 0 || (lead == 0 && other.getAddressesCount() > known.getAddressesCount());
        return isLater && isSameGroup(known, other) ? other : known;
    }
}
