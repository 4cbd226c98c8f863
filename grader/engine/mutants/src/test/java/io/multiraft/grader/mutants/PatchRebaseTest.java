// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static io.multiraft.grader.testing.PatchFixture.diff;
import static io.multiraft.grader.testing.PatchFixture.header;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Patches follow the reference when it is refactored. */
class PatchRebaseTest {
    private static final String QUORUM = "solutions/src/main/java/io/multiraft/solutions/lab1/Quorum.java";

    @TempDir
    private Path folder;

    private Path repository;
    private PatchRepository.Entry entry;

    @BeforeEach
    void commitTheReferenceAndWriteAPatch() throws Exception {
        repository = Files.createDirectories(folder.resolve("repository"));
        String sources = "solutions/src/main/java";
        FileAccess.writeAll(
                repository.resolve(sources),
                SampleFiles.filesIn(PatchFixture.home().resolve(sources)));
        Programs.commitAll(repository);
        Path patches = Files.createDirectories(folder.resolve("patches"));
        String patch = header("VOTE_ONCE") + diff("Quorum.java", "members / 2 + 1", "members / 2");
        entry = new PatchRepository.Entry("lab1", "a", PatchFixture.write(patches, "a", patch));
    }

    private void changeQuorum(String from, String to) throws IOException {
        Path quorum = repository.resolve(QUORUM);
        String source = Files.readString(quorum);
        assertThat(source).contains(from);
        Files.writeString(quorum, source.replace(from, to));
    }

    private PatchRebase.Result rebase() {
        try (PatchRebase rebase = new PatchRebase(repository, "HEAD", Renames.none())) {
            return rebase.rebase(entry, PatchFile.Kind.MUTANT);
        }
    }

    @Test
    void aPatchThatUsesARenamedVariableIsRewritten() throws Exception {
        changeQuorum("members", "servers");
        assertThat(rebase().problems()).isEmpty();
        assertThat(Files.readString(entry.file()))
                .startsWith(header("VOTE_ONCE"))
                .contains("-        return servers / 2 + 1;", "+        return servers / 2;");
    }

    @Test
    void aPatchThatStillAppliesIsNotRewritten() throws Exception {
        String before = Files.readString(entry.file());
        changeQuorum(
                "    static int majority(int members) {", "    // new\n    static int majority(int members) { // new");
        changeQuorum("ascending", "sorted");
        assertThat(rebase()).isEqualTo(new PatchRebase.Result(false, List.of()));
        assertThat(entry.file()).hasContent(before);
    }

    @Test
    void newCommentsOnThePatchedLineAreNoConflictAndASecondRunChangesNothing() throws Exception {
        changeQuorum("members / 2 + 1;", "members /* all */ / 2 + 1; // rounds down");
        changeQuorum("members", "servers");
        assertThat(rebase()).isEqualTo(new PatchRebase.Result(true, List.of()));
        assertThat(Files.readAllLines(entry.file()))
                .filteredOn(line -> line.matches("[-+]( .*)?"))
                .containsExactly(
                        "-        return servers /* all */ / 2 + 1; // rounds down", "+        return servers / 2;");
        assertThat(rebase()).isEqualTo(new PatchRebase.Result(false, List.of()));
    }

    @Test
    void aPatchThatAppliesButAddsAnOldNameIsRewritten() throws Exception {
        Files.writeString(
                entry.file(),
                header("VOTE_ONCE") + diff("Inflights.java", "lastIndices.clear();", "add(MAX_REQUESTS);"));
        Path inflights = repository.resolve(QUORUM).resolveSibling("Inflights.java");
        Files.writeString(inflights, Files.readString(inflights).replace("MAX_REQUESTS", "LIMIT"));
        assertThat(rebase().problems()).isEmpty();
        assertThat(entry.file()).content().contains("+        add(LIMIT);");
    }

    @Test
    void aConflictIsReportedAndThePatchStays() throws Exception {
        String before = Files.readString(entry.file());
        changeQuorum("members / 2 + 1", "(members + 2) / 2");
        assertThat(rebase().problems()).singleElement().asString().contains("Quorum.java", "(members + 2) / 2");
        assertThat(Files.readString(entry.file())).isEqualTo(before);
    }
}
