// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.mutants.PatchRepository.Entry;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Every patch of the repository applies to the current reference and has a complete header. */
class ShippedPatchesTest {
    private static final Path PATCHES = PatchFixture.home().resolve("grader/src/test");

    private final PatchedReference reference = new PatchedReference(PatchFixture.home());
    private final Set<String> steps =
            new TestCatalogue().all().stream().map(TestCase::step).collect(Collectors.toSet());

    private static List<Entry> all(String kind) {
        return new PatchRepository(PATCHES.resolve(kind)).select(List.of("all"));
    }

    @Test
    void mutantsApplyAndHaveACompleteHeader() throws Exception {
        Set<Object> distinctMutants = new HashSet<>();
        for (Entry entry : all("mutants")) {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.MUTANT);
            assertThat(patch.source()).as(entry.id()).isNotEmpty();
            assertThat(steps).as(entry.id()).contains(patch.step());
            assertThat(distinctMutants.add(reference.changedFiles(patch, entry.lab())))
                    .as(entry.id() + " differs from all other mutants")
                    .isTrue();
        }
        assertThat(all("mutants")).hasSizeGreaterThan(200);
    }

    @Test
    void variantsApplyAndHaveACompleteHeader() throws Exception {
        for (Entry entry : all("variants")) {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.VARIANT);
            assertThat(patch.description()).as(entry.id()).isNotEmpty();
            assertThat(steps).as(entry.id()).contains(patch.step());
            reference.changedFiles(patch, entry.lab());
        }
        assertThat(all("variants")).hasSizeGreaterThanOrEqualTo(35);
    }
}
