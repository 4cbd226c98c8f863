// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.campaign.KvDimensions;
import io.multiraft.grader.lab2.spec.ServiceStep.Apply;
import io.multiraft.grader.lab2.spec.ServiceStep.Command;
import io.multiraft.grader.lab2.spec.ServiceStep.Commit;
import io.multiraft.grader.lab2.spec.ServiceStep.Elect;
import io.multiraft.grader.lab2.spec.ServiceStep.Read;
import io.multiraft.grader.lab2.spec.ServiceStep.Receiver;
import io.multiraft.grader.lab2.spec.ServiceStep.Repeat;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.spec.TestInput;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Steps that show what the best-known bugs of a service do to its clients; see {@link RandomSteps#withExamples}. */
final class ServiceExamples {
    private static final Pick FIRST = Pick.FIRST;
    private static final Pick SECOND = new Pick(1);
    private static final Receiver LEADER = new Receiver(/* prefersLeader= */ true, FIRST);
    private static final ServiceStep.Key KEY = new ServiceStep.Key(FIRST, /* isTooLong= */ false);
    private static final ServiceStep COMMIT = new Commit(1, Integer.MAX_VALUE);
    private static final ServiceStep ELECT_N2 = new Elect(Optional.of(SECOND));

    /** Two commands get the same index in two terms. */
    private static final TestInput<ServiceStep> REPLACED_ENTRY =
            of(put(FIRST), ELECT_N2, put(SECOND), COMMIT, new Apply(FIRST, 1));

    /** A deposed leader receives a Get after its successor has acknowledged a Put. */
    private static final TestInput<ServiceStep> STALE_READ = of(
            put(FIRST),
            COMMIT,
            ELECT_N2,
            put(FIRST),
            COMMIT,
            new Read(new Receiver(/* prefersLeader= */ false, FIRST), SECOND, KEY));

    /** A Put is repeated after that of another client. */
    private static final TestInput<ServiceStep> REPEATED_PUT =
            of(put(FIRST), COMMIT, put(SECOND), COMMIT, new Repeat(LEADER, FIRST, 0), COMMIT);

    private ServiceExamples() {}

    /** The examples that use only what {@code profile} tests. */
    static List<TestInput<ServiceStep>> forProfile(ServiceTestProfile profile) {
        return switch (profile) {
            case OPERATIONS -> List.of(REPLACED_ENTRY, STALE_READ);
            case SESSIONS, SNAPSHOTS -> List.of(REPEATED_PUT);
            case READS -> List.of(STALE_READ);
        };
    }

    private static ServiceStep put(Pick client) {
        return new Command(LEADER, client, 1, new Write(Operation.PUT, KEY, Value.UNIQUE), 0);
    }

    private static TestInput<ServiceStep> of(ServiceStep... steps) {
        Situation situation = KvDimensions.PLAIN
                .with(ServiceSituation.PLAIN_KEYS, true)
                .with(ServiceSituation.PLAIN_IDS, true)
                .with(ServiceSituation.EXAMPLE, true);
        return new TestInput<>(situation, List.of(steps), Set.of());
    }
}
