// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Releases;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rebase-patches} migrates the patches of the releases since 1.3.0. */
@Tag("ci")
class EarlierPatchesTest {
    /** It changes lines that the client no longer has. No merge can carry it over, so it runs on the earlier client. */
    private static final String CONFLICTING = "sc-14-one-leader-for-all";

    @ParameterizedTest
    @ValueSource(strings = {"a337116f", "dc320376", "59b75270"})
    void aMigratedMutantChangesTheSameLinesAsTheOneThatShipsToday(String release, @TempDir Path folder)
            throws Exception {
        Path repository = Releases.unpack(release, "patches", folder);
        PatchRebaseTest.commitAll(repository);
        String sources = "solutions/src/main";
        FileAccess.writeAll(repository.resolve(sources), SampleFiles.filesIn(Releases.HOME.resolve(sources)));
        PatchedReference reference = new PatchedReference(repository);
        List<PatchRepository.Entry> entries = new PatchRepository(repository.resolve("mutants")).all();
        assertThat(entries).isNotEmpty();

        try (PatchRebase rebase = new PatchRebase(repository, "HEAD", Renames.none())) {
            for (PatchRepository.Entry entry : entries) {
                // sendHeartbeats has the same code as in 1.3.0
                boolean stillFits = release.equals("a337116f") && entry.lab().equals("lab1");
                assertThat(reference.matchesCurrentCode(read(entry), entry.lab()))
                        .as(entry.id())
                        .isEqualTo(stillFits);

                if (entry.id().equals(CONFLICTING)) {
                    assertThat(rebase.rebase(entry, PatchFile.Kind.MUTANT).problems())
                            .isNotEmpty();
                    assertThat(rebase.worksOnEarlierCode(entry, PatchFile.Kind.MUTANT))
                            .isTrue();
                    continue;
                }
                assertThat(rebase.rebase(entry, PatchFile.Kind.MUTANT))
                        .as(entry.id())
                        .isEqualTo(new PatchRebase.Result(!stillFits, List.of()));

                PatchRepository.Entry shipped = PatchRepository.mutants(Releases.HOME)
                        .select(List.of(entry.id()))
                        .get(0);
                assertThat(changedLines(entry)).as(entry.id()).isEqualTo(changedLines(shipped));
                assertThat(reference.matchesCurrentCode(read(entry), entry.lab()))
                        .as(entry.id())
                        .isTrue();
            }
        }
    }

    private static PatchFile read(PatchRepository.Entry entry) throws BadPatchException {
        return PatchFile.read(entry.file(), PatchFile.Kind.MUTANT);
    }

    private static List<String> changedLines(PatchRepository.Entry entry) throws IOException {
        return Files.readAllLines(entry.file()).stream()
                .filter(line -> line.startsWith("+") || line.startsWith("-"))
                .toList();
    }
}
