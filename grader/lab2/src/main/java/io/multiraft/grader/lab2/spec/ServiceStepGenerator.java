// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.campaign.KvDimensions;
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

    private ServiceStepGenerator() {}

    static List<ServiceStep> drawSteps(ServiceTestProfile profile, Situation situation, long seed) {
        List<Kind> kinds = profile.kinds().stream()
                .filter(kind -> kind != Kind.CHANGE_SCOPE || situation.get(KvDimensions.SCOPES))
                .toList();
        List<ServiceStep> steps = Draw.steps(kinds, MAX_STEPS, seed, (kind, draw) -> toStep(profile, kind, draw));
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

    private static ServiceStep toStep(ServiceTestProfile profile, Kind kind, Draw draw) {
        int choice = draw.choice();
        int amount = draw.amount();
        Pick member = new Pick(draw.selector());
        Pick client = new Pick(draw.selector() / 2);
        Pick byChoice = new Pick(choice);
        Receiver receiver = new Receiver(draw.selector() % 10 < 7, member);
        return switch (kind) {
            case COMMAND -> {
                long increment = profile.hasDuplicates() && amount % 7 == 0 ? byChoice.from(LARGE_INCREMENTS) : 1;
                yield new Command(receiver, client, increment, write(draw), choice % 8 == 0 ? 2 : 0);
            }
            case DUPLICATE -> new Repeat(receiver, client, 0);
            case OLDER_COMMAND -> new Repeat(receiver, client, 1 + choice % 2);
            case INTERNAL_COMMAND -> new InternalCommand(receiver, write(draw));
            case CHANGE_SCOPE ->
                new ChangeScope(
                        receiver, byChoice.from(List.of(Change.values())), new Pick(amount), new Pick(amount / 3));
            case READ -> new Read(receiver, client, new ServiceStep.Key(byChoice, amount % 10 == 0));
            case COMMIT -> new Commit(1 + choice % 4, amount % 3 == 0 ? amount / 3 % 3 : 100);
            case APPLY -> new Apply(member, choice % 3 == 0 ? 1 : 100);
            case ELECT -> new Elect(member.onlyIf(draw.selector() % 5 != 0));
            case DEPOSE -> new Depose(member);
            case CONFIRM_READS -> new ConfirmReads();
            case RESTART -> new Restart(member, choice % 2 == 0, amount);
            case INSTALL_SNAPSHOT -> new InstallSnapshot(member, choice % 3 == 0);
            case WAIT -> new Wait(byChoice.from(WAITS));
        };
    }

    static Write write(Draw draw) {
        Pick key = new Pick(draw.choice());
        int special = draw.amount() % 40;
        if (special < LONG_VALUES.size()) {
            Operation operation = draw.selector() % 2 == 0 ? Operation.PUT : Operation.APPEND;
            return new Write(operation, new ServiceStep.Key(key, false), LONG_VALUES.get(special));
        }
        return new Write(
                new Pick(draw.choice() / 10).from(OPERATIONS),
                new ServiceStep.Key(key, special < LONG_VALUES.size() + 2),
                draw.amount() % 6 == 5 ? Value.EMPTY : Value.UNIQUE);
    }
}
