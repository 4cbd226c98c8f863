// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.spec.ScopedStore.Change;
import io.multiraft.grader.spec.ServiceStep.Apply;
import io.multiraft.grader.spec.ServiceStep.ChangeScope;
import io.multiraft.grader.spec.ServiceStep.Command;
import io.multiraft.grader.spec.ServiceStep.Commit;
import io.multiraft.grader.spec.ServiceStep.ConfirmReads;
import io.multiraft.grader.spec.ServiceStep.Depose;
import io.multiraft.grader.spec.ServiceStep.Elect;
import io.multiraft.grader.spec.ServiceStep.InstallSnapshot;
import io.multiraft.grader.spec.ServiceStep.InternalCommand;
import io.multiraft.grader.spec.ServiceStep.Read;
import io.multiraft.grader.spec.ServiceStep.Receiver;
import io.multiraft.grader.spec.ServiceStep.Repeat;
import io.multiraft.grader.spec.ServiceStep.Restart;
import io.multiraft.grader.spec.ServiceStep.Wait;
import io.multiraft.grader.spec.ServiceStep.Write;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.OptionalInt;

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

    /** How long nothing happens, in milliseconds. No session may expire, not even after hours. */
    private static final List<Long> WAITS = List.of(5L, 500L, 1_900L, 2_050L, 3_100L, 10_000_000L);

    /** By how much a client increases its sequence number when it skips some. */
    private static final List<Long> LARGE_INCREMENTS = List.of(2L, 128L, (1L << 31) - 1, (1L << 32) - 1);

    private static final List<Operation> OPERATIONS =
            List.of(Operation.APPEND, Operation.APPEND, Operation.PUT, Operation.DELETE);

    /** Sizes of values at and beyond the limits. */
    private static final List<Integer> FILLER_BYTES = List.of(
            ServiceModelTest.LIMITS.maxValueBytes(),
            ServiceModelTest.LIMITS.maxValueBytes() + 1,
            0,
            ServiceModelTest.MAX_COMMAND_BYTES + 500);

    private ServiceStepGenerator() {}

    static List<ServiceStep> drawSteps(ServiceTestProfile profile, long seed) {
        return Draw.steps(profile.kinds(), MAX_STEPS, seed, (kind, draw) -> toStep(profile, kind, draw));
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
                new ChangeScope(receiver, byChoice.from(List.of(Change.values())), amount % 3, amount / 3 % 3);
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

    private static Write write(Draw draw) {
        Pick key = new Pick(draw.choice());
        boolean isNumbered = draw.amount() % 6 != 5;
        int special = draw.amount() % 40;
        if (special < FILLER_BYTES.size()) {
            Operation operation = draw.selector() % 2 == 0 ? Operation.PUT : Operation.APPEND;
            return new Write(
                    operation, new ServiceStep.Key(key, false), isNumbered, OptionalInt.of(FILLER_BYTES.get(special)));
        }
        Operation operation = new Pick(draw.choice() / 10).from(OPERATIONS);
        return new Write(operation, new ServiceStep.Key(key, special < 6), isNumbered, OptionalInt.empty());
    }
}
