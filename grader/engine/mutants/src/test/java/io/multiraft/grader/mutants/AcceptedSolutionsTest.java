// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.load.BytecodeScanner;
import io.multiraft.grader.load.BytecodeScanner.Findings;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.mutants.PatchRepository.Entry;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link BytecodeScanner} finds nothing in the skeletons, the reference and its variants. None of them is run. */
class AcceptedSolutionsTest {
    private static final Path HOME = PatchFixture.home();
    private static final Findings NO_FINDINGS = new Findings(List.of(), List.of(), List.of());

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"mine", "reference"})
    void skeletonsAndReferenceAreAccepted(String implementation) {
        for (Layer layer : Layer.values()) {
            CompiledPackage classes = new LayerCompiler(HOME).compile(ImplementationChoice.all(implementation), layer);
            assertThat(BytecodeScanner.scan(classes)).as(layer + " layer").isEqualTo(NO_FINDINGS);
        }
    }

    @Test
    @Tag("release")
    void variantsAreAccepted() throws Exception {
        PatchedReference reference = new PatchedReference(HOME);
        for (Entry entry : PatchRepository.variants(HOME).all()) {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.VARIANT);
            for (CompiledPackage patched : reference.compile(patch, entry.lab(), folder)) {
                assertThat(BytecodeScanner.scan(patched)).as(entry.id()).isEqualTo(NO_FINDINGS);
            }
        }
    }
}
