// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import static io.multiraft.grader.lab1.campaign.FaultGenerator.MS;

import io.multiraft.grader.check.raft.RaftTriggerEvents;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates random schedules for an optional step of lab 1: those of step 1D, with more partial partitions, with delays
 * of the step's messages, with faults just after a change of the members, and with the workload of {@link OptionalStepsRun}.
 */
public enum OptionalStepsSchedules {
    /** 1E: all servers use pre-vote and check-quorum. */
    PRE_VOTE,

    /** 1F: leaders are also asked to hand over. Some runs have no pre-vote. */
    TRANSFERS,

    /** 1G: servers also join and leave. */
    MEMBERSHIP;

    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4F505449;

    private static final RaftSchedules BASE = new RaftSchedules(RaftProfile.COMPACTION);

    /** Returns the schedule that belongs to {@code seed}. May be called by any thread. */
    public Schedule scheduleFor(long seed) {
        Schedule base = BASE.unshortenedScheduleFor(seed);
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        int nodes = this == MEMBERSHIP ? Math.max(3, base.nodes()) : base.nodes();
        Map<String, Long> workload = new LinkedHashMap<>(base.workload());
        workload.put(OptionalStepsRun.PRE_VOTE, this == TRANSFERS && random.chancePermille(250) ? 0L : 1L);
        workload.put(OptionalStepsRun.TRANSFER_INTERVAL, this == PRE_VOTE ? 0 : random.nextLong(300 * MS, 4_000 * MS));
        workload.put(OptionalStepsRun.CHANGE_INTERVAL, this == MEMBERSHIP ? random.nextLong(30 * MS, 600 * MS) : 0);
        workload.put(OptionalStepsRun.FIRST_VOTERS, (long) (this == MEMBERSHIP ? 1 + random.nextInt(nodes) : nodes));
        List<Fault> faults = new ArrayList<>(base.faults());
        for (int count = random.nextInt(5); count > 0; count--) {
            faults.add(randomFault(nodes, random));
        }
        return new Schedule(seed, nodes, base.faultsEndMicros(), base.network(), base.disk(), faults, workload);
    }

    private Fault randomFault(int nodes, SimRandom random) {
        long start = random.nextLong(300 * MS, 14_000 * MS);
        long duration = random.nextLong(100 * MS, 3_000 * MS);
        List<String> server = List.of(FaultGenerator.nodeName(1 + random.nextInt(nodes)));
        List<String> subject = List.of(FaultGenerator.TRIGGERING_NODE);
        String method = this == PRE_VOTE || random.nextBoolean() ? "PreVote" : "TimeoutNow";
        Effect.Delay delay = FaultGenerator.delay(FaultGenerator.ALL, method, random.nextBoolean(), 4, duration);
        Effect effect = switch (random.nextInt(this == MEMBERSHIP ? 8 : 4)) {
            case 0 -> Effect.Cut.twoWay(List.of(FaultGenerator.LEADER), server);
            case 1 -> Effect.Cut.oneWay(List.of(FaultGenerator.NOT_LEADER), List.of(FaultGenerator.LEADER));
            case 2 -> delay;
            case 3 -> delay.asDuplicates();
            case 4, 5 -> onChange(new Fault(0, duration, Effect.Cut.oneWay(subject, List.of("!" + server.get(0)))));
            default -> onChange(new Fault(random.nextInt(3) * MS, duration, new Effect.Crash(subject, 500)));
        };
        return new Fault(start, duration, effect);
    }

    private static Effect onChange(Fault fault) {
        return new Effect.When(RaftTriggerEvents.MEMBERS_APPENDED, /* skip= */ 0, fault);
    }
}
