// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MoreCollectors;
import com.google.common.collect.Sets;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.lab1.spec.OptionalStepsCases;
import io.multiraft.grader.lab1.spec.RaftCases;
import io.multiraft.grader.lab1.spec.RaftTestProfile;
import io.multiraft.grader.lab2.spec.ClientCases;
import io.multiraft.grader.lab2.spec.ServiceCases;
import io.multiraft.grader.lab2.spec.ServiceTestProfile;
import io.multiraft.grader.tests.Graded;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With the number of runs that {@code class grade} uses, the seed does not decide which fixed cases are executed. */
class FixedCasesTest {
    @ParameterizedTest
    @CsvSource({"ROUTING, 4A, aGroup", "MIGRATION, 4B, ''", "AVAILABILITY, 4C, ''", "GARBAGE, 4D, ''"})
    void classGradeRunsAllCasesOfAGroup(ShardTestProfile profile, String step, String prefix) throws Exception {
        assertAllCases(step, prefix, seed -> ShardCases.ofRun(profile, seed));
        assertAllCases(step, prefix, seed -> HandoverCases.ofRun(profile, seed));
    }

    @ParameterizedTest
    @CsvSource({"OPERATIONS, 2A", "SESSIONS, 2B", "SNAPSHOTS, 2C", "READS, 2D"})
    void classGradeRunsAllCasesOfAService(ServiceTestProfile profile, String step) throws Exception {
        assertAllCases(step, step.equals("2C") ? "aServer" : "each", seed -> ServiceCases.ofRun(profile, seed));
    }

    @ParameterizedTest
    @CsvSource({"ELECTION, 1A", "REPLICATION, 1B", "PERSISTENCE, 1C", "COMPACTION, 1D", "READS, 2D"})
    void classGradeRunsAllCasesOfRaft(RaftTestProfile profile, String step) throws Exception {
        assertAllCases(step, step.equals("2D") ? "aReadIndex" : "aServer", seed -> RaftCases.ofRun(profile, seed));
    }

    @ParameterizedTest
    @CsvSource({"2B", "4A"})
    void classGradeRunsAllCasesOfAClient(String step) throws Exception {
        assertThat(runsInClassGrading(step, "aClient")).isGreaterThanOrEqualTo(ClientCases.RUNS);
    }

    @ParameterizedTest
    @CsvSource({"1E, PreVote", "1F, Transfer", "1G, Membership"})
    void classGradeRunsAllCasesOfAnOptionalStep(String step, String topic) throws Exception {
        assertThat(runsInClassGrading(step, topic, "aServer"))
                .isGreaterThanOrEqualTo(OptionalStepsCases.runsForAllCases(step));
    }

    private static void assertAllCases(String step, String prefix, LongFunction<Stream<?>> casesOfRun)
            throws Exception {
        int all = countCases(0, 1_024, casesOfRun);
        long runs = runsInClassGrading(step, prefix);
        for (long firstSeed = 0; firstSeed < 1_024; firstSeed += 101) {
            assertThat(countCases(firstSeed, runs, casesOfRun))
                    .as("from seed %d", firstSeed)
                    .isEqualTo(all);
        }
    }

    private static int countCases(long firstSeed, long runs, LongFunction<Stream<?>> casesOfRun) {
        Set<Object> cases = Sets.newIdentityHashSet();
        LongStream.range(firstSeed, firstSeed + runs)
                .forEach(seed -> casesOfRun.apply(seed).forEach(cases::add));
        return cases.size();
    }

    private static long runsInClassGrading(String step, String prefix) throws ClassNotFoundException {
        return runsInClassGrading(step, "ModelBased", prefix);
    }

    /**
     * The number of runs that {@code class grade} gives to the random test of {@code step} whose name begins with
     * {@code prefix}.
     *
     * @param topic the middle of the name of its test class, for example "PreVote" for {@code Lab1PreVoteTests}
     */
    private static long runsInClassGrading(String step, String topic, String prefix) throws ClassNotFoundException {
        char lab = step.charAt(0);
        long total = Stream.concat(randomTests(lab, "ModelBased"), randomTests(lab, "Campaign"))
                .map(method -> method.getAnnotation(Graded.class))
                .filter(test -> !LabStep.named(test.step()).optional())
                .mapToLong(Graded::runs)
                .sum();
        long own = randomTests(lab, topic)
                .filter(method -> method.getName().startsWith(prefix))
                .map(method -> method.getAnnotation(Graded.class))
                .filter(test -> test.step().equals(step))
                .collect(MoreCollectors.onlyElement())
                .runs();
        return LabDescription.named("lab" + lab).classSchedules() * own / total;
    }

    private static Stream<Method> randomTests(char lab, String topic) throws ClassNotFoundException {
        String type = "io.multiraft.grader.tests.lab" + lab + ".Lab" + lab + topic + "Tests";
        return Stream.of(Class.forName(type).getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Graded.class))
                .filter(method -> method.getAnnotation(Graded.class).hasRandomRuns());
    }
}
