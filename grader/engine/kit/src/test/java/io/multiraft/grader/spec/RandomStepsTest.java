// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.campaign.Dimension;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RandomStepsTest {
    private int executions;

    @Test
    void aFailureCountsEvenIfTheSameStepsPassAfterwards() {
        RandomSteps<String> steps = new RandomSteps<>(List.of("step"), FailsOnce::new);
        assertThatThrownBy(() -> steps.execute(test -> {}, false))
                .isInstanceOf(Violation.class)
                .hasMessageContainingAll("passed in another one", "a wrong reply");
    }

    private static final Dimension<Long> BASE = Dimension.of("base", 0L, 300L, 1L << 40);

    private record Write(Pick key, @Plain("1") int value) {}

    @Test
    void valuesThatTheBugDoesNotNeedBecomePlain() {
        assertThat(storyIfBugNeeds(0)).containsExactly("0=1", "0=1");
    }

    @Test
    void aNumberThatTheBugNeedsStaysAndIsPointedOut() {
        assertThat(storyIfBugNeeds(256))
                .containsExactly("300=1", "300=1", "(The same events pass the test with small, positive numbers.)");
    }

    @Test
    void correctCodeCanBeGivenTheInputThatWasShrunkForABug() {
        RandomSteps<Write> faulty = writes(256);
        assertThatThrownBy(() -> faulty.execute(test -> {}, true)).hasMessage("lost.");
        List<ModelBasedTest<Write>> repeated = new ArrayList<>();

        writes(Long.MAX_VALUE).repeat(faulty.path().orElseThrow(), repeated::add);

        assertThat(repeated).map(ModelBasedTest::transcript).containsExactly(List.of("300=1", "300=1"));
    }

    /** The bug is in the second write to a key that is at least {@code minKey}. */
    private static RandomSteps<Write> writes(long minKey) {
        List<Write> steps = List.of(new Write(new Pick(17), 5), new Write(new Pick(4), 6), new Write(new Pick(27), 7));
        return new RandomSteps<>(
                steps,
                Situation.EMPTY.with(BASE, 1L << 40),
                List.of(PlainValues.lowest(BASE).called(PlainValues.SMALL_NUMBERS)),
                situation -> new ModelBasedTest<Write>() {
                    @Override
                    public void execute(List<Write> writes) {
                        optionally("noise", () -> record("noise"));
                        Set<Long> keys = new HashSet<>();
                        for (Write write : writes) {
                            long key = situation.get(BASE) + write.key().below(10);
                            record(key + "=" + write.value());
                            Violation.unless(keys.add(key) || key < minKey, Property.PROTOCOL, () -> "lost");
                        }
                    }

                    @Override
                    public Optional<Simulation> simulation() {
                        return Optional.empty();
                    }
                });
    }

    private static List<String> storyIfBugNeeds(long minKey) {
        List<ModelBasedTest<Write>> reported = new ArrayList<>();
        assertThatThrownBy(() -> writes(minKey).execute(reported::add, true)).hasMessage("lost.");
        return reported.get(0).transcript();
    }

    @Test
    void onlyALongStoryLosesItsRepetitionsAndNeverItsLastEvent() {
        Folding folding = Folding.WITHOUT_ROUTINE;
        List<Text> waits = IntStream.rangeClosed(1, 9)
                .mapToObj(millis -> Text.of("folded.wait", millis))
                .toList();
        assertThat(folding.apply(waits.subList(0, 8), List.of(), Text.EMPTY)).hasSize(8);
        assertThat(folding.apply(waits, List.of(), Text.EMPTY))
                .map(Text::toString)
                .containsExactly("The last of several similar events: 9 ms pass.");
    }

    private final class FailsOnce extends ModelBasedTest<String> {
        @Override
        public void execute(List<String> steps) {
            Violation.unless(executions++ > 0, Property.PROTOCOL, () -> "a wrong reply");
        }

        @Override
        public Optional<Simulation> simulation() {
            return Optional.empty();
        }
    }
}
