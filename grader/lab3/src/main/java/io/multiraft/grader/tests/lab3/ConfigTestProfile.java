// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.CATCH_UP;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.CHANGE;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.INSTALL_SNAPSHOT;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.JOIN_OR_LEAVE;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.MOVES;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.OTHER_BUCKET_COUNT;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.QUERY;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.QUERY_WITH_OTHER_BUCKET_COUNT;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.REPEAT;
import static io.multiraft.grader.tests.lab3.ConfigTestProfile.Kind.RESTART;

import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.spec.KvDimensions;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.Pick;
import java.util.List;

/** What can happen in a {@link ConfigModelTest}. A kind of step that is listed several times is drawn more often. */
enum ConfigTestProfile {
    /** Step 3B: no server restarts, and nobody asks for an older version. */
    COMMANDS(CHANGE, CHANGE, CHANGE, JOIN_OR_LEAVE, JOIN_OR_LEAVE, MOVES, REPEAT, QUERY, CATCH_UP),

    /** Step 3C: also restarts, snapshots, and queries for all versions. */
    HISTORY(CHANGE, CHANGE, CHANGE, REPEAT, QUERY, CATCH_UP, RESTART, INSTALL_SNAPSHOT),

    /** Step 3C: some commands were received by a server with another number of buckets. */
    BUCKET_COUNTS(
            CHANGE, CHANGE, OTHER_BUCKET_COUNT, QUERY_WITH_OTHER_BUCKET_COUNT, CATCH_UP, RESTART, INSTALL_SNAPSHOT);

    /** The kinds of {@link ConfigStep} that a profile can list. */
    enum Kind {
        CHANGE,
        JOIN_OR_LEAVE,
        MOVES,
        REPEAT,
        QUERY,
        CATCH_UP,
        RESTART,
        INSTALL_SNAPSHOT,
        OTHER_BUCKET_COUNT,
        QUERY_WITH_OTHER_BUCKET_COUNT
    }

    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4C4F4E47;

    private static final int MAX_STEPS = 25;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<Kind> kinds;

    ConfigTestProfile(Kind... kinds) {
        this.kinds = List.of(kinds);
    }

    List<ConfigStep> drawSteps(Situation situation, long seed) {
        List<ConfigStep> steps =
                Draw.steps(kinds, MAX_STEPS * (this == COMMANDS ? 2 : 1), seed, ConfigTestProfile::toStep);
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        int growth = random.nextInt(steps.size());
        steps.add(growth, new ConfigStep.JoinAll());
        // a long run keeps only a few groups, so that its versions are small
        boolean isLong = situation.get(KvDimensions.LONG_RUN);
        int shrinkage = random.nextInt(growth + 1, steps.size() + 1);
        steps.add(shrinkage, new ConfigStep.LeaveMost(random.nextInt(isLong ? 1 : 0, 3)));
        if (isLong) {
            steps.add(
                    shrinkage + 1,
                    new ConfigStep.MoveUntil((random.nextBoolean() ? 128 : 256) - 2 + random.nextInt(4)));
        }
        return steps;
    }

    private static ConfigStep toStep(Kind kind, Draw draw) {
        int choice = draw.choice();
        int amount = draw.amount();
        return switch (kind) {
            case CHANGE -> new ConfigStep.Change(() -> SimRandom.of(choice, draw.selector(), amount), false);
            case OTHER_BUCKET_COUNT -> new ConfigStep.Change(() -> SimRandom.of(choice, amount), true);
            case JOIN_OR_LEAVE -> new ConfigStep.JoinOrLeave(() -> SimRandom.of(choice, amount), 1 + amount % 5);
            case MOVES -> new ConfigStep.Moves(new Pick(draw.selector()), new Pick(choice), 1 + amount % 4);
            case REPEAT -> new ConfigStep.Repeat(new Pick(amount % 2 == 0 ? choice % 3 : choice));
            case QUERY -> new Pick(choice).from(queries(new Pick(amount)));
            case QUERY_WITH_OTHER_BUCKET_COUNT -> new ConfigStep.QueryWithOtherBucketCount();
            case CATCH_UP -> new ConfigStep.CatchUp(1 + amount % 5);
            case RESTART -> new ConfigStep.Restart(new Pick(draw.selector()));
            case INSTALL_SNAPSHOT -> new ConfigStep.InstallSnapshot();
        };
    }

    private static List<ConfigStep> queries(Pick existingVersion) {
        return List.of(
                new ConfigStep.QueryExisting(existingVersion),
                new ConfigStep.QueryAfterLatest(0),
                new ConfigStep.QueryNumber(ConfigCommands.LATEST),
                new ConfigStep.QueryAfterLatest(1),
                new ConfigStep.QueryNumber(-2),
                new ConfigStep.QueryNumber(Long.MIN_VALUE),
                new ConfigStep.QueryNumber(1L << 32));
    }
}
