// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.lab2.campaign.KvProfile;
import io.multiraft.grader.lab2.campaign.KvRun;
import io.multiraft.grader.lab2.campaign.KvSchedules;
import io.multiraft.grader.lab4.spec.PairTable;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What random runs do after the faults of their schedule. */
class LastingFaultsTest {
    private static final Implementations CODE = PairTable.REFERENCE;

    @Test
    void faultsLastOnlyIfTheScheduleSaysSo() {
        Schedule schedule =
                schedulesWithLastingFaults(KvProfile.RETRIES).findFirst().orElseThrow();
        KvRun run = new KvRun(schedule, CODE);
        run.execute();
        assertThat(run.healedAtMicros()).isGreaterThan(schedule.faultsEndMicros());

        Map<String, Long> earlierWorkload = new HashMap<>(schedule.workload());
        earlierWorkload.remove(Schedule.LASTING_FAULTS);
        KvRun earlierRun = new KvRun(schedule.withWorkload(earlierWorkload), CODE);
        earlierRun.execute();
        assertThat(earlierRun.healedAtMicros()).isEqualTo(schedule.faultsEndMicros());
    }

    /** The last client repeats its commands, and the servers of step 2A have no sessions. */
    @Test
    void step2AGetsNoAppendFromAClientThatRetries() {
        KvRun run = schedulesWithLastingFaults(KvProfile.SINGLE_ATTEMPT)
                .map(schedule -> new KvRun(schedule, CODE))
                .filter(KvRun::endsWithFailure)
                .findFirst()
                .orElseThrow();
        Set<Operation> operations = new HashSet<>();
        run.simulation().addObserver(new Observer() {
            @Override
            public void onDeliver(Message message) {
                if (message.from().text().equals("c" + (run.clients().size() + 1))) {
                    operations.add(
                            message.parse(KvRequest.parser()).getCommand().getOperation());
                }
            }
        });
        run.execute();
        assertThat(operations).containsExactlyInAnyOrder(Operation.GET, Operation.PUT);
    }

    private static Stream<Schedule> schedulesWithLastingFaults(KvProfile profile) {
        return LongStream.range(0, 1_000)
                .mapToObj(new KvSchedules(profile)::scheduleFor)
                .filter(schedule -> schedule.workload().containsKey(Schedule.LASTING_FAULTS));
    }
}
