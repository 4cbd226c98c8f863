// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.campaign.KvDimensions;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ServiceSpecification.Execution;
import io.multiraft.grader.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.spec.ServiceStep.Write;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.Outcome;
import io.multiraft.service.State;
import io.multiraft.storage.MemoryStorage;
import java.util.List;
import java.util.Optional;

/** A run of a model-based test of the store alone: it executes random commands, without a service or a network. */
public final class StoreModelTest extends ModelBasedTest<Write> {
    private static final int MAX_STEPS = 30;

    private final ServiceSetup setup;
    private final ServiceSpecification specification;
    private final ScriptedClients clients;
    private final State state = new MemoryState(new MemoryStorage(MemoryStorage.Image.EMPTY));
    private final KvStoreFactory factory;
    private ServiceState expectedState = ServiceState.EMPTY;

    private StoreModelTest(KvStoreFactory factory, Situation situation) {
        this.setup = new ServiceSetup(situation);
        this.specification = new ServiceSpecification(setup.limits(), setup.scopes());
        this.clients = new ScriptedClients(setup);
        this.factory = factory;
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(KvStoreFactory factory, long seed) {
        List<Write> steps = Draw.steps(List.of(true, true, false), MAX_STEPS, seed, (isWrite, draw) -> {
            Write write = ServiceStepGenerator.write(draw);
            return isWrite ? write : new Write(Operation.GET, write.key(), write.value());
        });
        return new RandomSteps<>(
                steps,
                ServiceSetup.complete(KvDimensions.PLAIN),
                ServiceSetup.PLAIN_VALUES,
                situation -> new StoreModelTest(factory, situation));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.empty();
    }

    @Override
    public void execute(List<Write> steps) {
        Application<KvCommand> store = factory.create(setup.limits());
        store.stateReplaced(state);
        record(Text.of(
                "kv-spec.store-limits",
                setup.limits().maxKeyBytes(),
                setup.limits().maxValueBytes()));
        steps.forEach(step -> record(execute(store, clients.commandOf(step))));
        clients.inspections().forEach(get -> execute(store, get));
    }

    /** Executes a command and checks its reply. Returns a sentence about both. */
    private Text execute(Application<KvCommand> store, KvCommand command) {
        Execution expected = specification.apply(expectedState, new LoggedCommand(0, 0, command));
        expectedState = expected.next();
        Outcome.Replied actual = new Outcome.Replied(
                store.execute(store.decode(command.toByteString()), state).reply());
        Operation operation = command.getOperation();
        Text input = ScriptedClients.describe(command);
        Text reply = ServiceJudge.describe(operation, actual);
        Violation.require(
                ServiceJudge.isSame(operation, expected.outcome(), actual),
                Property.LINEARIZABILITY,
                Property.SIZE_BUDGET,
                () -> Text.of(
                        "kv-spec.wrong-store-reply",
                        input,
                        ServiceJudge.describe(operation, expected.outcome()),
                        reply));
        return Text.of("kv-spec.store-executes", input, reply);
    }
}
