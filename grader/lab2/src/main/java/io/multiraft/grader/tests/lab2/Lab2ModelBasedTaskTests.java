// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import io.multiraft.grader.lab2.spec.ServiceStage;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.KvTrial;
import org.junit.jupiter.api.Order;

/**
 * A test for each of the first tasks of step 2A. None needs the code of a later task. The names are in the order of the
 * tasks, because a report names the first test that reaches unwritten code.
 */
@Order(1)
final class Lab2ModelBasedTaskTests {
    private static final int STORE_RUNS = 100;

    @Graded(step = "2A", points = 1, rules = "2A.9 2A.10 2A.11 2A.operations", runs = STORE_RUNS)
    void aStoreExecutesEachOperation(KvTrial trial) {
        trial.runSmallStoreInputs(STORE_RUNS);
        trial.runRandomStoreCommands();
    }

    @Graded(step = "2A", points = 1, rules = "2A.3 2A.4", runs = 2)
    void commandsThatRaftRejectsCompleteImmediately(KvTrial trial) {
        trial.runEvents(ServiceStage.PROPOSALS, /* runs= */ 2);
    }

    @Graded(step = "2A", points = 1, rules = "2A.1", runs = 10)
    void eachPendingRequestTimesOut(KvTrial trial) {
        trial.runEvents(ServiceStage.PENDING, /* runs= */ 10);
    }

    @Graded(step = "2A", points = 1, rules = "2A.7 2A.8", runs = 2)
    void everyCommittedCommandIsExecuted(KvTrial trial) {
        trial.runEvents(ServiceStage.EXECUTION, /* runs= */ 2);
    }
}
