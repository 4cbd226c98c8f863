// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.campaign.KvDimensions;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.Optional;

/** A run of a model-based test of the store alone: it executes random commands, without a service or a network. */
public final class StoreModelTest extends ModelBasedTest<Write> {
    private static final int MAX_STEPS = 30;

    private final ServiceSituation situation;
    private final ScriptedClients clients;
    private final KvStoreFactory factory;

    private StoreModelTest(KvStoreFactory factory, Situation values) {
        this.situation = new ServiceSituation(values);
        this.clients = new ScriptedClients(situation);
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
                ServiceSituation.complete(KvDimensions.PLAIN),
                ServiceSituation.PLAIN_VALUES,
                situation -> new StoreModelTest(factory, situation));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.empty();
    }

    @Override
    public void execute(List<Write> steps) {
        JudgedStore store = new JudgedStore(factory, situation.limits());
        record(store.describeLimits());
        steps.forEach(step -> record(store.execute(clients.commandOf(step))));
        clients.inspections().forEach(store::execute);
    }
}
