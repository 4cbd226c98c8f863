// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.mutants.PatchRepository.Entry;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that every mutant and variant is a valid patch for the current reference solution, with a complete header. */
class MutantAndVariantPatchesTest {
    private static final Path HOME = PatchFixture.home();

    // The numbers of release 1.3.0. The id of a patch is public, so none may disappear.
    private static final int RELEASED_MUTANTS = 749;
    private static final int RELEASED_VARIANTS = 159;

    private final PatchedReference reference = new PatchedReference(HOME);
    private final Set<String> steps =
            new TestCatalogue().all().stream().map(TestCase::step).collect(Collectors.toSet());

    @Test
    void everyMutantIsAValidPatchWithACompleteHeader() throws Exception {
        Set<Object> distinctMutants = new HashSet<>();
        for (Entry entry : PatchRepository.mutants(HOME).all()) {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.MUTANT);
            assertThat(patch.source())
                    .as(entry.id() + " must cite a paper, a handout or a bug report in the header field 'source'")
                    .isNotEmpty();
            assertThat(steps).as(entry.id()).contains(patch.step());
            assertThat(distinctMutants.add(reference.changedFiles(patch, entry.lab())))
                    .as(entry.id() + " must differ from all other mutants")
                    .isTrue();
        }
        assertThat(PatchRepository.mutants(HOME).all()).hasSizeGreaterThanOrEqualTo(RELEASED_MUTANTS);
    }

    @Test
    void everyVariantIsAValidPatchWithACompleteHeader() throws Exception {
        for (Entry entry : PatchRepository.variants(HOME).all()) {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.VARIANT);
            assertThat(patch.description()).as(entry.id()).isNotEmpty();
            assertThat(steps).as(entry.id()).contains(patch.step());
            reference.changedFiles(patch, entry.lab()); // throws if the patch cannot be applied
        }
        assertThat(PatchRepository.variants(HOME).all()).hasSizeGreaterThanOrEqualTo(RELEASED_VARIANTS);
    }
}
