// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.spec.ClientStep.Execute;
import io.multiraft.grader.lab2.spec.ClientStep.Hint;
import io.multiraft.grader.lab2.spec.ClientStep.MoveBucket;
import io.multiraft.grader.lab2.spec.ClientStep.ReplaceServers;
import io.multiraft.grader.lab2.spec.ClientStep.Reply;
import io.multiraft.grader.lab2.spec.ClientStep.ToggleConfigServers;
import io.multiraft.grader.lab2.spec.ClientStep.Wait;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Draws the steps of a {@link ClientModelTest}. */
public final class ClientStepGenerator {
    /** The kinds of {@link ClientStep}. A kind that is listed several times is more frequent. */
    enum Kind {
        EXECUTE,
        REPLY,
        LATE_REPLY,
        WAIT,
        CHANGE_CLUSTER
    }

    static final List<Kind> KINDS = List.of(
            Kind.EXECUTE, Kind.EXECUTE, Kind.REPLY, Kind.REPLY, Kind.REPLY, Kind.LATE_REPLY, Kind.WAIT, Kind.WAIT);

    public static final List<Kind> SHARD_CLIENT_KINDS =
            Stream.concat(KINDS.stream(), Stream.of(Kind.CHANGE_CLUSTER)).toList();

    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4C4F4E47;

    private static final int MAX_STEPS = 25;

    /** More than fit into a byte. */
    private static final int LONG_RUN_COMMANDS = 260;

    private static final List<Long> WAIT_MILLIS = List.of(1L, 10L, 25L, 31L, 100L, 290L, 310L, 340L, 1_000L, 2_900L);
    private static final List<Hint> HINTS =
            List.of(Hint.NOBODY, Hint.NOBODY, Hint.MEMBER, Hint.MEMBER, Hint.MEMBER, Hint.MEMBER, Hint.ITSELF);

    private ClientStepGenerator() {}

    static List<ClientStep> drawSteps(List<Kind> kinds, Situation situation, long seed) {
        List<ClientStep> steps = Draw.steps(kinds, MAX_STEPS, seed, ClientStepGenerator::toStep);
        List<ClientStep> special = new ArrayList<>();
        if (situation.get(KvDimensions.CLIENT_RESTARTS)) {
            special.addAll(List.of(new ClientStep.Restart(), new ClientStep.Restart()));
        }
        if (situation.get(KvDimensions.LONG_RUN)) {
            special.add(new ClientStep.ManyCommands(LONG_RUN_COMMANDS));
        }
        if (situation.get(KvDimensions.IDLE_SECONDS) > 0) {
            special.add(new Wait(situation.get(KvDimensions.IDLE_SECONDS) * 1_000L));
        }
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        special.forEach(step -> steps.add(1 + random.nextInt(steps.size()), step));
        return steps;
    }

    private static ClientStep toStep(Kind kind, Draw draw) {
        return switch (kind) {
            case EXECUTE -> new Execute(draw.choice() % 3 == 0 ? 1 + draw.amount() % 2 : 0);
            case REPLY -> reply(Optional.empty(), draw);
            case LATE_REPLY -> reply(Optional.of(new Pick(draw.selector())), draw);
            case WAIT -> new Wait(new Pick(draw.amount()).from(WAIT_MILLIS));
            case CHANGE_CLUSTER ->
                switch (draw.choice() % 6) {
                    case 0, 3 -> new ToggleConfigServers();
                    case 1 -> new ReplaceServers();
                    default -> new MoveBucket(new Pick(draw.selector()), new Pick(draw.choice() / 3));
                };
        };
    }

    private static Reply reply(Optional<Pick> request, Draw draw) {
        ErrorCode error = switch (draw.choice() % 12) {
            case 0, 1, 2, 3 -> ErrorCode.OK;
            case 4 -> ErrorCode.NO_SUCH_KEY;
            case 5 -> ErrorCode.TOO_LARGE;
            case 6 -> ErrorCode.TIMEOUT;
            case 7 -> ErrorCode.SUPERSEDED;
            default -> ErrorCode.NOT_LEADER;
        };
        Hint hint = new Pick(draw.choice() / 12).from(HINTS);
        return new Reply(request, error, hint, new Pick(draw.amount()), draw.selector() % 3 == 0);
    }
}
