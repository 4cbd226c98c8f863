// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** What a leader knows about its followers during one term. */
final class LeaderState {
    private final Map<Address, FollowerState> followers = new LinkedHashMap<>();
    private boolean backoffTaskScheduled;

    LeaderState(List<Address> remoteMembers, long lastIndex, long nowMicros) {
        for (Address member : remoteMembers) {
            followers.put(member, new FollowerState(member, lastIndex + 1, nowMicros));
        }
    }

    Collection<FollowerState> followers() {
        return followers.values();
    }

    FollowerState follower(Address address) {
        return followers.get(address);
    }

    boolean backoffTaskScheduled() {
        return backoffTaskScheduled;
    }

    void backoffTaskScheduled(boolean scheduled) {
        backoffTaskScheduled = scheduled;
    }

    long quorumMatchIndex(int majority, long leaderLastIndex) {
        return quorumValue(majority, leaderLastIndex, FollowerState::matchIndex);
    }

    long quorumResponseMicros(int majority, long nowMicros) {
        return quorumValue(majority, nowMicros, FollowerState::responseMicros);
    }

    private long quorumValue(int majority, long leaderValue, ToLongFunction<FollowerState> property) {
        long[] values = new long[followers.size() + 1];
        int count = 0;
        values[count++] = leaderValue;
        for (FollowerState follower : followers.values()) {
            values[count++] = property.applyAsLong(follower);
        }
        Arrays.sort(values);
        return values[count - majority];
    }
}
