// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTextTest {
    private static final long SECOND = 1_000_000;

    private static List<String> text(NetworkModel network, Fault... faults) {
        return Lists.transform(
                ScheduleText.lines(new Schedule(1, 3, 18 * SECOND, network, DiskModel.FAST, List.of(faults), Map.of())),
                Text::toString);
    }

    @Test
    void everyKindOfFaultIsDescribed() {
        List<String> n1 = List.of("n1");
        List<String> all = List.of("all");
        List<String> triggeringNode = List.of("subject");
        assertThat(text(
                        NetworkModel.RELIABLE,
                        new Fault(9 * SECOND, SECOND, new Effect.UnreliableNetwork(50, 5, 0, 700_000)),
                        new Fault(SECOND, 2 * SECOND, Effect.Cut.oneWay(n1, List.of("n2", "n3"))),
                        new Fault(2 * SECOND, SECOND, Effect.Cut.twoWay(List.of("leader"), List.of("!leader"))),
                        new Fault(3 * SECOND, 5_000, new Effect.Crash(List.of("all"), 0)),
                        new Fault(4 * SECOND, SECOND, new Effect.Pause(List.of("!n1"))),
                        new Fault(5 * SECOND, SECOND, new Effect.ClockRate(n1, 800)),
                        new Fault(6 * SECOND, SECOND, new Effect.SlowDisk(n1, 40_000)),
                        new Fault(
                                7 * SECOND,
                                SECOND,
                                new Effect.Delay(n1, all, "AppendEntries", true, 1, 3 * SECOND, false)),
                        new Fault(
                                8 * SECOND,
                                SECOND,
                                new Effect.Delay(n1, all, "RequestVote", false, 2, 3 * SECOND, true)),
                        new Fault(
                                10 * SECOND,
                                4 * SECOND,
                                new Effect.When(
                                        "leader-appended",
                                        0,
                                        new Fault(0, SECOND, new Effect.Crash(triggeringNode, 0)))),
                        new Fault(
                                11 * SECOND,
                                4 * SECOND,
                                new Effect.When(
                                        "voted", 2, new Fault(30_000, SECOND, new Effect.Pause(triggeringNode))))))
                .containsExactly(
                        "3 servers; reliable network",
                        "at 1.00 s cut all links from n1 to n2, n3 for 2.00 s",
                        "at 2.00 s separate the leader from all other nodes for 1.00 s",
                        "at 3.00 s crash all nodes and restart after 5.0 ms",
                        "at 4.00 s pause all nodes except n1 for 1.00 s",
                        "at 5.00 s run the clock of n1 at 80 % of its normal speed for 1.00 s",
                        "at 6.00 s slow down the disk of n1 to 0.04 s per sync for 1.00 s",
                        "at 7.00 s delay the next AppendEntries reply from n1 to all nodes by 3.00 s",
                        "at 8.00 s duplicate the next 2 RequestVote requests from n1 to all nodes, with a delay of 3.00 s",
                        "at 9.00 s make the network unreliable for 1.00 s (5 % of messages lost, 0.5 % duplicated, "
                                + "0 % delayed by up to 0.70 s)",
                        "at 10.00 s wait up to 4.00 s for the next leader-appended event; then crash that node and "
                                + "restart after 1.00 s",
                        "at 11.00 s wait up to 4.00 s for 3 voted events; 0.03 s later, pause that node for 1.00 s");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            g1, g1
            g1-2, g1-2
            g1-leader, the leader of g1
            !g2-followers, all nodes except the followers of g2
            groups, the servers of all groups
            config, the config servers
            config-leader, the leader of the config servers
            """)
    void theRolesOfAShardedStoreAreDescribed(String selector, String words) {
        Fault pause = new Fault(SECOND, SECOND, new Effect.Pause(List.of(selector)));

        assertThat(text(NetworkModel.RELIABLE, pause)).endsWith("at 1.00 s pause " + words + " for 1.00 s");
    }

    @Test
    void theNetworkIsDescribed() {
        assertThat(text(NetworkModel.UNRELIABLE))
                .containsExactly(
                        "3 servers; unreliable network (delays up to 0.03 s, 10 % of messages lost, 2 % duplicated); "
                                + "no server or link fails");
    }
}
