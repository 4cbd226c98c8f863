// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.spec.ScopedStore.Change;
import io.multiraft.grader.lab2.spec.ServiceStep.Apply;
import io.multiraft.grader.lab2.spec.ServiceStep.ChangeScope;
import io.multiraft.grader.lab2.spec.ServiceStep.Command;
import io.multiraft.grader.lab2.spec.ServiceStep.Commit;
import io.multiraft.grader.lab2.spec.ServiceStep.ConfirmReads;
import io.multiraft.grader.lab2.spec.ServiceStep.Depose;
import io.multiraft.grader.lab2.spec.ServiceStep.Elect;
import io.multiraft.grader.lab2.spec.ServiceStep.InstallSnapshot;
import io.multiraft.grader.lab2.spec.ServiceStep.InternalCommand;
import io.multiraft.grader.lab2.spec.ServiceStep.ManyCommands;
import io.multiraft.grader.lab2.spec.ServiceStep.Read;
import io.multiraft.grader.lab2.spec.ServiceStep.Receiver;
import io.multiraft.grader.lab2.spec.ServiceStep.Repeat;
import io.multiraft.grader.lab2.spec.ServiceStep.Restart;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.lab2.spec.ServiceStep.Wait;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.Operation;
import java.util.List;

/** Draws the steps of a {@link ServiceModelTest}. */
final class ServiceStepGenerator {
    /** The kinds of {@link ServiceStep} that a profile can list. */
    enum Kind {
        COMMAND,
        DUPLICATE,
        OLDER_COMMAND,
        INTERNAL_COMMAND,
        CHANGE_SCOPE,
        READ,
        COMMIT,
        APPLY,
        ELECT,
        DEPOSE,
        CONFIRM_READS,
        RESTART,
        INSTALL_SNAPSHOT,
        WAIT
    }

    private static final int MAX_STEPS = 30;
    private static final int ALL_ENTRIES = 100;

    /** How long nothing happens, in milliseconds. */
    private static final List<Long> WAITS = List.of(5L, 500L, 1_900L, 2_050L, 3_100L);

    /** By how much a client increases its sequence number when it skips some. */
    private static final List<Long> LARGE_INCREMENTS = List.of(2L, 128L, (1L << 31) - 1, (1L << 32) - 1);

    private static final List<Operation> OPERATIONS =
            List.of(Operation.APPEND, Operation.APPEND, Operation.PUT, Operation.DELETE);

    private static final List<Value> LONG_VALUES = List.of(
            Value.AT_LIMIT,
            Value.AT_LIMIT,
            Value.BELOW_LIMIT,
            Value.BELOW_LIMIT,
            Value.ABOVE_LIMIT,
            Value.ABOVE_RAFT_LIMIT);

    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4C4F4E47;

    /** The values of one step. Each step has a stream of its own, so a seed keeps its steps if one kind of step changes. */
    private final SimRandom random;

    ServiceStepGenerator(Draw draw) {
        this.random = SimRandom.of(draw.selector(), draw.choice(), draw.amount());
    }

    static List<ServiceStep> drawSteps(ServiceTestProfile profile, Situation situation, long seed) {
        List<Kind> kinds = profile.kinds().stream()
                .filter(kind -> kind != Kind.CHANGE_SCOPE || situation.get(KvDimensions.SCOPES))
                .toList();
        List<ServiceStep> steps =
                Draw.steps(kinds, MAX_STEPS, seed, (kind, draw) -> new ServiceStepGenerator(draw).step(profile, kind));
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        if (situation.get(KvDimensions.LONG_RUN)) {
            // the following steps take the indices and the number of sessions past 128 or 256
            int count = (random.nextBoolean() ? 128 : 256) - 4 + random.nextInt(8);
            steps.add(random.nextInt(1 + steps.size() / 2), new ManyCommands(count, random.chancePermille(700)));
        }
        int idleSeconds = situation.get(KvDimensions.IDLE_SECONDS);
        if (idleSeconds > 0) {
            steps.add(1 + random.nextInt(steps.size()), new Wait(idleSeconds * 1_000L));
        }
        return steps;
    }

    private ServiceStep step(ServiceTestProfile profile, Kind kind) {
        return switch (kind) {
            case COMMAND -> {
                boolean skipsNumbers = profile.hasDuplicates() && oneIn(7);
                long increment = skipsNumbers ? pick().from(LARGE_INCREMENTS) : 1;
                int followUps = oneIn(8) ? 2 : 0;
                yield new Command(receiver(), /* client= */ pick(), increment, write(), followUps);
            }
            case DUPLICATE -> new Repeat(receiver(), /* client= */ pick(), /* back= */ 0);
            case OLDER_COMMAND -> new Repeat(receiver(), /* client= */ pick(), /* back= */ random.nextInt(1, 3));
            case INTERNAL_COMMAND -> new InternalCommand(receiver(), write());
            case CHANGE_SCOPE -> {
                Change change = pick().from(List.of(Change.values()));
                yield new ChangeScope(receiver(), change, /* scope= */ pick(), /* target= */ pick());
            }
            case READ -> new Read(receiver(), /* client= */ pick(), key(/* isTooLong= */ oneIn(10)));
            case COMMIT -> {
                int entriesToCommit = random.nextInt(1, 5);
                int entriesToApply = oneIn(3) ? random.nextInt(3) : ALL_ENTRIES;
                yield new Commit(entriesToCommit, entriesToApply);
            }
            case APPLY -> new Apply(/* member= */ pick(), /* entries= */ oneIn(3) ? 1 : ALL_ENTRIES);
            case ELECT -> {
                boolean hasService = !oneIn(5);
                yield new Elect(pick().onlyIf(hasService));
            }
            case DEPOSE -> new Depose(/* member= */ pick());
            case CONFIRM_READS -> new ConfirmReads();
            case RESTART ->
                new Restart(
                        /* member= */ pick(), /* isFlushed= */ oneIn(2), /* survivalPermille= */ random.nextInt(1_000));
            case INSTALL_SNAPSHOT -> new InstallSnapshot(/* member= */ pick(), /* reusesEarlierSnapshot= */ oneIn(3));
            case WAIT -> new Wait(pick().from(WAITS));
        };
    }

    Write write() {
        boolean hasLongValue = oneIn(7);
        if (hasLongValue) {
            Operation operation = oneIn(2) ? Operation.PUT : Operation.APPEND;
            return new Write(operation, key(/* isTooLong= */ false), pick().from(LONG_VALUES));
        }
        Value value = oneIn(6) ? Value.EMPTY : Value.UNIQUE;
        return new Write(pick().from(OPERATIONS), key(/* isTooLong= */ oneIn(17)), value);
    }

    private Receiver receiver() {
        return new Receiver(/* prefersLeader= */ random.chancePermille(700), /* member= */ pick());
    }

    private ServiceStep.Key key(boolean isTooLong) {
        return new ServiceStep.Key(pick(), isTooLong);
    }

    private Pick pick() {
        return new Pick(Draw.number(random));
    }

    private boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }
}
