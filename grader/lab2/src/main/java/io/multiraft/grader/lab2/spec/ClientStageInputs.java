// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.lab2.spec.ClientCases.AWAIT_RESULT;
import static io.multiraft.grader.lab2.spec.ClientCases.EXECUTE;
import static io.multiraft.grader.lab2.spec.ClientCases.FIRST_ATTEMPT;
import static io.multiraft.grader.lab2.spec.ClientCases.UNASSIGN;
import static io.multiraft.grader.lab2.spec.ClientModelTest.USUAL_OPTIONS;

import io.multiraft.grader.lab2.spec.ClientStep.Execute;
import io.multiraft.grader.lab2.spec.ClientStep.Traffic;
import io.multiraft.grader.lab2.spec.ClientStep.Wait;
import io.multiraft.grader.lab2.spec.ScriptedCluster.SingleGroup;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** The inputs of the {@link ClientModelTest} with which a task is checked: cases first, and then random steps. */
public record ClientStageInputs(ClientStage stage, long seed, Function<Simulation, ScriptedCluster> newCluster) {
    private static final int RANDOM_INPUTS = 48;
    private static final ClientStep PAUSE = new Wait(10);

    /** For lab 4: the only bucket has no owner for a while, so the client receives several configurations. */
    public static final List<List<ClientStep>> WITHOUT_OWNER = List.of(
            List.of(EXECUTE, PAUSE, UNASSIGN, AWAIT_RESULT),
            List.of(UNASSIGN, EXECUTE, new Wait(200), EXECUTE, AWAIT_RESULT, AWAIT_RESULT),
            List.of(UNASSIGN, EXECUTE, new Traffic(List.of(new ClientStep.ReplaceServers()))),
            List.of(new ClientStep.OutdatedQueries(), UNASSIGN, EXECUTE, AWAIT_RESULT),
            List.of(
                    UNASSIGN,
                    EXECUTE,
                    new Wait(1_000),
                    new ClientStep.MoveBucket(Pick.FIRST, Pick.FIRST),
                    AWAIT_RESULT));

    /** The inputs for a client of lab 2, with one group of so many {@code servers}. */
    public static ClientStageInputs of(ClientStage stage, long seed, KvClientFactory factory, int servers) {
        return new ClientStageInputs(stage, seed, _ -> new SingleGroup(factory, servers));
    }

    /** All inputs with which the task of lab 2 that leads to {@code stage} is checked. */
    public static List<RandomSteps<?>> ofOneGroup(ClientStage stage, KvClientFactory factory, long seed) {
        List<RandomSteps<?>> inputs = of(stage, seed, factory, /* servers= */ 3).cases(ClientCases.OF_ONE_GROUP);
        if (stage == ClientStage.RETRIES) {
            ClientStageInputs complete = of(ClientStage.COMPLETE, seed, factory, /* servers= */ 3);
            // two deadlines, because one might coincide with the end of a pause
            inputs.add(complete.endingInPause(ErrorCode.TIMEOUT, Duration.ofMillis(75)));
            inputs.add(complete.endingInPause(ErrorCode.NOT_LEADER, Duration.ofMillis(110)));
            inputs.addAll(RepeatedReplyTest.Inputs.of(TestedClient.OF_LAB_2, factory, seed)
                    .partitions(RepeatedReplyTest.Answer.NO_HINT));
        }
        Function<Simulation, ScriptedCluster> oneToFive =
                run -> new SingleGroup(factory, 1 + Math.floorMod(run.seed(), 5));
        inputs.addAll(new ClientStageInputs(stage, seed, oneToFive).random(ClientStepGenerator.KINDS));
        return inputs;
    }

    /** A command that ends during a pause. No attempt times out, because each is answered at once. */
    private RandomSteps<?> endingInPause(ErrorCode error, Duration deadline) {
        return single(
                List.of(EXECUTE, new ClientStep.RepeatedError(ClientCases.reply(error))),
                USUAL_OPTIONS.withDeadline(deadline));
    }

    /** Only these {@code steps}. */
    public RandomSteps<?> single(List<ClientStep> steps) {
        return single(steps, USUAL_OPTIONS);
    }

    /** The same for a client with other {@code options}. */
    public RandomSteps<?> single(List<ClientStep> steps, KvClientOptions options) {
        return ClientModelTest.ofStage(stage, steps, options, seed, newCluster);
    }

    /** For lab 4 with several buckets: commands on one without an owner let the client learn of a group's new server. */
    public RandomSteps<?> withNewServer() {
        List<ClientStep> commands = Cases.concat(Collections.nCopies(8, EXECUTE), Collections.nCopies(8, AWAIT_RESULT));
        return single(Cases.concat(List.of(UNASSIGN), commands, List.of(new ClientStep.ReplaceServers()), commands));
    }

    /** The {@code given} cases, and those that suit every client. */
    public List<RandomSteps<?>> cases(List<List<ClientStep>> given) {
        List<List<ClientStep>> cases = new ArrayList<>(List.of(
                List.of(EXECUTE, AWAIT_RESULT),
                List.of(new Execute(1), EXECUTE, AWAIT_RESULT, AWAIT_RESULT, AWAIT_RESULT),
                List.of(EXECUTE, PAUSE, FIRST_ATTEMPT, new ClientStep.Restart(), EXECUTE, PAUSE, FIRST_ATTEMPT)));
        for (ErrorCode error : List.of(ErrorCode.NOT_LEADER, ErrorCode.TIMEOUT, ErrorCode.WRONG_GROUP)) {
            cases.add(List.of(EXECUTE, PAUSE, FIRST_ATTEMPT, new ClientStep.UnhandledError(error)));
        }
        // the first command is given up, and then its reply arrives
        ClientStep lateResult = ClientCases.lateReply(ErrorCode.OK, ClientStep.Hint.NOBODY);
        cases.add(List.of(EXECUTE, EXECUTE, AWAIT_RESULT, lateResult, AWAIT_RESULT));
        cases.add(ClientCases.anErrorArrivesAfterTheTimeout(ErrorCode.TIMEOUT));
        cases.addAll(given);
        List<RandomSteps<?>> inputs = new ArrayList<>();
        cases.stream()
                .map(steps -> steps.stream().filter(stage::permits).toList())
                .distinct()
                .forEach(steps -> inputs.add(single(steps)));
        inputs.add(single(List.of(EXECUTE, AWAIT_RESULT), USUAL_OPTIONS.withDeadline(Duration.ofSeconds(20))));
        return inputs;
    }

    public List<RandomSteps<?>> random(List<ClientStepGenerator.Kind> kinds) {
        List<RandomSteps<?>> inputs = new ArrayList<>();
        for (int i = 0; i < RANDOM_INPUTS; i++) {
            List<ClientStep> steps = Cases.concat(
                    List.of(EXECUTE, PAUSE, FIRST_ATTEMPT),
                    ClientStepGenerator.drawSteps(kinds, KvDimensions.PLAIN, seed + i));
            KvClientOptions options = i % 4 == 3 ? ClientModelTest.SHORT_TIMEOUT_OPTIONS : USUAL_OPTIONS;
            inputs.add(ClientModelTest.ofStage(stage, steps, options, seed + i, newCluster));
        }
        return inputs;
    }
}
