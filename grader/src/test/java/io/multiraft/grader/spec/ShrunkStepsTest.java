// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.lab1.spec.RaftModelTest;
import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.lab2.spec.ClientModelTest;
import io.multiraft.grader.lab2.spec.ServiceInputs;
import io.multiraft.grader.lab2.spec.ServiceTestProfile;
import io.multiraft.grader.lab4.spec.ShardModelTest;
import io.multiraft.grader.lab4.spec.ShardStage;
import io.multiraft.grader.lab4.spec.ShardStageInputs;
import io.multiraft.grader.lab4.spec.ShardTestProfile;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.run.RunFixture;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shrinking makes inputs that no generator draws. They must accuse only wrong code. */
@Tag("ci")
class ShrunkStepsTest {
    private static final Implementations REFERENCE = new Implementations(RunFixture.reference(List.of(Layer.values())));

    private static final List<ShardStage> STAGES = List.of(
            ShardStage.POLLING, ShardStage.OWNERSHIP, ShardStage.VERSIONS, ShardStage.INSTALLING, ShardStage.DELETING);

    @Test
    void theReferencePassesShrunkInputs() {
        for (long seed = 1; seed <= Long.getLong("shrunk.seeds", 5); seed++) {
            for (RaftTestProfile profile : RaftTestProfile.values()) {
                expectPass(RaftModelTest.random(profile, REFERENCE.raft(), seed), seed);
            }
            for (ServiceTestProfile profile : ServiceTestProfile.values()) {
                expectPass(ServiceInputs.random(profile, REFERENCE, seed), seed);
            }
            for (ShardTestProfile profile : ShardTestProfile.values()) {
                expectPass(ShardModelTest.random(profile, REFERENCE, seed), seed);
            }
            expectPass(ShardStageInputs.simplestOf(new Pick((int) seed).from(STAGES), REFERENCE, seed), seed);
            expectPass(ClientModelTest.random(REFERENCE.kvClient(), seed), seed);
            expectPass(ShardModelTest.randomForClient(REFERENCE.shardClient(), seed), seed);
        }
    }

    /** Makes about half of all possible changes. */
    private static <S> void expectPass(RandomSteps<S> steps, long seed) {
        SimRandom random = SimRandom.of(seed);
        TestInput<S> input = steps.input();
        for (PlainValues<?> plain : steps.plainValues()) {
            List<Situation> plainer = plain.plainerThan(input.situation());
            input = plainer.isEmpty() || random.nextBoolean() ? input : input.in(plainer.get(0));
        }
        for (int i = input.steps().size() - 1; i >= 0; i--) {
            for (Simplification change : Simplification.of(input.steps().get(i))) {
                input = random.nextBoolean() ? input : input.with(i, change);
            }
            input = random.chancePermille(700) ? input : input.without(i, 1);
        }
        for (String part : expectPass(steps, input).executedParts()) {
            input = random.nextBoolean() ? input : input.skipping(part);
        }
        expectPass(steps, input);
    }

    private static <S> ModelBasedTest<S> expectPass(RandomSteps<S> steps, TestInput<S> input) {
        TestExecution<S> execution = steps.execute(input);
        assertThat(execution.failure()).as("%s", input).isEmpty();
        return execution.test();
    }

    @Test
    void aPutWithoutASessionIsShownOverwritingAnotherValue() {
        KvStoreFactory forgetful =
                limits -> new StoreWrapper(REFERENCE.kvStore().create(limits)) {
                    @Override
                    public ExecutionResult execute(KvCommand command, State state) {
                        return new ExecutionResult(
                                super.execute(command, state).reply(), command.getOperation() != Operation.PUT);
                    }
                };
        Implementations code =
                new Implementations(type -> type == KvStoreFactory.class ? forgetful : REFERENCE.factory(type));
        Violation violation = (Violation) catchThrowable(() -> LongStream.range(0, 100)
                .forEach(seed -> ServiceInputs.random(ServiceTestProfile.SESSIONS, code, seed)
                        .execute(test -> {}, false)));
        assertThat(violation)
                .hasMessageContainingAll(
                        "must have the value \"v2\", but a Get finds the value \"v1\"",
                        "Entry 3 must not change the value, because command 1 of client 1");
        assertThat(Hints.forFinding(violation.finding(), "2B", "").method()).contains("Store.execute");
    }
}
