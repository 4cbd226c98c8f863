// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.spec.SimulatedTest.SECOND;

import io.multiraft.config.Config;
import io.multiraft.grader.check.shard.HandoverMessages;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.sim.Message;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.PushRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a request reaches a server that its group has replaced when it joined again. The old servers keep
 * answering as long as the group under test cannot know the new ones, for example because it adopts no version while it
 * pulls.
 */
final class FormerAddresses {
    /** Enough to try each of the old servers, and then to look up the addresses again. */
    private static final long SWITCH_TIME = 5 * SECOND;

    private record Rejoin(long gid, long version) {}

    private final ShardModelTest test;
    private final ShardJudge judge;
    private final List<Config> history;
    private final Map<Address, Rejoin> rejoins = new HashMap<>();
    private long firstLossMicros = Long.MAX_VALUE;

    FormerAddresses(ShardModelTest test, ShardJudge judge, List<Config> history) {
        this.test = test;
        this.judge = judge;
        this.history = history;
    }

    /** The next version lists other servers for {@code neighbour}. */
    void add(NeighbourGroup neighbour) {
        neighbour.addresses().forEach(address -> rejoins.put(address, new Rejoin(neighbour.gid(), history.size())));
    }

    boolean isLost(Message request) {
        Rejoin rejoin = rejoins.get(request.to());
        if (rejoin == null) {
            return false;
        }
        if (HandoverMessages.handoverOf(request).version() > rejoin.version()) {
            return true;
        }
        Config adopted = history.get((int) judge.state().version());
        if (adopted.version() < rejoin.version() || !adopted.groups().containsKey(rejoin.gid())) {
            return false;
        }
        return request.methodName().equals("Delete")
                || versionOfGain(request) >= rejoin.version()
                || isWithinSwitchTime();
    }

    private long versionOfGain(Message request) {
        return request.methodName().equals("Push")
                ? request.parse(PushRequest.parser()).getConfigVersion()
                : judge.lastChange(
                        judge.state().version(),
                        HandoverMessages.handoverOf(request).bucket());
    }

    /**
     * Whether the group still has time to switch to the new addresses. No rule demands that a transfer in progress
     * switches, so exceeding the time only leads to a warning.
     */
    private boolean isWithinSwitchTime() {
        firstLossMicros = Math.min(firstLossMicros, test.nowMicros());
        if (test.nowMicros() - firstLossMicros < SWITCH_TIME) {
            return true;
        }
        test.onWarning.accept(Warning.TRANSFER_KEEPS_OLD_ADDRESSES);
        return false;
    }
}
