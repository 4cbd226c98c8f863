// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.testing.PatchFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Designs of labs 1 to 3 pass the later labs. {@code .ci/release} tries all of them. */
@Tag("release")
class LaterLabsTest {
    private static final long SEED = 1;
    private static final PatchRepository VARIANTS = PatchRepository.variants(PatchFixture.home());
    private static final PatchRunner RUNNER = new PatchRunner(PatchFixture.home(), SEED, 0, 1);

    @AfterAll
    static void endProcesses() {
        RUNNER.close();
    }

    @Test
    void aSeededSampleOfDesignsPassesTheLaterLabs() {
        Random random = new Random(SEED);
        List<PatchRepository.Entry> sample =
                new ArrayList<>(VARIANTS.select(List.of("entries-at-heartbeats", "values-cached-in-memory")));
        for (String lab : List.of("lab1", "lab2", "lab3")) {
            List<PatchRepository.Entry> designs = VARIANTS.select(List.of(lab));
            sample.add(designs.get(random.nextInt(designs.size())));
        }
        List<String> stacks = new ArrayList<>();

        assertThat(LaterLabs.evaluate(RUNNER, sample, stacks::add).asMap()).isEmpty();
        assertThat(sample).allMatch(design -> stacks.toString().contains(design.id()));
    }

    @Test
    void aServiceThatKeepsItsStateInMemoryMayHaveDeletedBucketsOnItsDisk() throws BadPatchException {
        CompiledLayers classes = compileVariant("state-stored-at-compaction");

        assertThat(new TestCatalogue().select(List.of("4D")))
                .allMatch(test -> RUNNER.run(test, 0, 1, classes).hasPassed());
    }

    @Test
    void aReadIndexNeedNotCoverEntriesThatTheLeaderCouldHaveCommitted() throws BadPatchException {
        CompiledLayers classes = compileVariant("commits-at-heartbeats");

        assertThat(new TestCatalogue().select(List.of("aReadIndexIsRightInEveryOrderOfReadsRepliesAndElections")))
                .singleElement()
                .matches(test -> RUNNER.run(test, 0, test.runs(), classes).hasPassed());
    }

    @Test
    void onlyTheDesignThatFailsALaterLabIsBlamed() {
        PatchRepository.Entry faulty = PatchRepository.mutants(PatchFixture.home())
                .select(List.of("ks-22-sessions-in-memory"))
                .get(0);
        PatchRepository.Entry correct = VARIANTS.select(List.of("no-hints")).get(0);

        assertThat(LaterLabs.evaluate(RUNNER, List.of(correct, faulty), line -> {})
                        .keySet())
                .containsExactly(faulty);
    }

    private static CompiledLayers compileVariant(String id) throws BadPatchException {
        PatchRepository.Entry design = VARIANTS.select(List.of(id)).get(0);
        return RUNNER.compile(design, PatchFile.read(design.file(), PatchFile.Kind.VARIANT));
    }
}
