// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import io.multiraft.grader.lab1.campaign.FaultGenerator;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/**
 * Generates random faults for a group of servers with clients. Some of these faults affect the links to the clients.
 */
public final class KvFaultGenerator extends FaultGenerator {
    public KvFaultGenerator(KvProfile profile) {
        super(profile.methods(), profile.faultTriggeringEvents(), /* hasCommands= */ true, profile.hasCrashes());
    }

    @Override
    protected List<Arbitrary<List<Fault>>> directedKinds(int nodes) {
        List<Arbitrary<List<Fault>>> kinds = new ArrayList<>(super.directedKinds(nodes));
        for (int i = 0; i < 3; i++) {
            kinds.add(isolateLeaderFromFollowers());
            kinds.add(clientsReachOneServer(nodes));
            kinds.add(loseReplies(nodes));
        }
        return kinds;
    }

    /** Clients can still reach the leader, but its followers cannot. */
    private static Arbitrary<List<Fault>> isolateLeaderFromFollowers() {
        return singleFault(Arbitraries.just(Effect.Cut.twoWay(List.of(LEADER), List.of(FOLLOWERS))));
    }

    /** One or all clients can reach only one of the servers. */
    private static Arbitrary<List<Fault>> clientsReachOneServer(int nodes) {
        return singleFault(Combinators.combine(anyNode(nodes), Arbitraries.of("c1", "c2", CLIENTS))
                .as((server, target) -> {
                    List<String> others = new ArrayList<>(allServers(nodes));
                    others.remove(server);
                    return Effect.Cut.twoWay(List.of(target), others);
                }));
    }

    /** Requests of clients arrive at a server, but its replies are lost. */
    private static Arbitrary<List<Fault>> loseReplies(int nodes) {
        return singleFault(Arbitraries.oneOf(Arbitraries.just(LEADER), anyNode(nodes))
                .map(target -> Effect.Cut.oneWay(List.of(target), List.of(CLIENTS))));
    }
}
