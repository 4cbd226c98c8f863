// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cache of compiled classes. */
final class LayerCompilerTest {
    @TempDir
    private Path home;

    private int compilations;

    private void compile(String source) {
        FileAccess.write(SourceTree.ofStudent(home, Layer.RAFT).folder().resolve("A.java"), source);
        new LayerCompiler(home).compile(ImplementationChoice.all("mine"), Layer.RAFT);
    }

    @Test
    void aQuotedLineOfTheSourceCannotPassForALineOfTheReport() {
        assertThatThrownBy(() -> compile("total 100/100")).hasMessageContaining("\n  | total 100/100");
    }

    @Test
    void aVeryLongNameOfAClassOrPackageIsAnErrorInTheCode() {
        for (String source : List.of(
                "package io.multiraft.lab1; class " + "A".repeat(200) + " {}",
                "package io.multiraft.lab1" + ".a".repeat(100) + "; class A {}")) {
            assertThatThrownBy(() -> compile(source))
                    .hasMessageContainingAll("A.java:1", "the name of the class is too long")
                    .isInstanceOfSatisfying(
                            ImplementationException.class,
                            error -> assertThat(error.kind()).isEqualTo(ImplementationException.Kind.CODE));
        }
    }

    @Test
    void onlyOldTemporaryFoldersAreDeleted() throws IOException {
        Path inUse = Files.createDirectories(home.resolve(".lab/classes/unfinished-1"));
        Path abandoned = Files.createDirectories(home.resolve(".lab/classes/unfinished-2"));
        Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
        Path suspended = Files.createDirectories(home.resolve(".lab/classes/unfinished-3"));
        Files.setLastModifiedTime(suspended, FileTime.from(Instant.now().minus(Duration.ofDays(3))));
        compile("package io.multiraft.lab1; class A {}");
        assertThat(inUse).exists();
        assertThat(abandoned).doesNotExist();
        assertThat(suspended).exists();
    }

    @Test
    void sourcesThatChangeWhileTheyAreCompiledAreCompiledAgain() throws IOException {
        Path source = home.resolve("lab1-raft/src/main/java/io/multiraft/lab1/Quorum.java");
        FileAccess.write(source, "old");
        LayerCompiler compiler = new LayerCompiler(home, (tree, classPath, target) -> {
            Files.copy(source, target.resolve("compiled"));
            if (compilations++ == 0) {
                Files.writeString(source, "new");
            }
        });

        Path classes = Path.of(
                compiler.compile(ImplementationChoice.all("mine"), Layer.RAFT).folder());

        assertThat(Files.readString(classes.resolve("compiled"))).isEqualTo("new");
        assertThat(FileAccess.list(home.resolve(".lab/classes"))).containsExactly(classes);
    }

    /** Caches a package of lab 1 in {@code repository}, without the time that a compiler takes. */
    private static void cache(Path repository, SourceTree tree, String source) {
        FileAccess.write(tree.folder().resolve("A.java"), source);
        new LayerCompiler(
                        repository,
                        (sources, classPath, target) -> FileAccess.write(target.resolve("compiled"), source))
                .compile(tree);
    }

    private static List<String> textsIn(Path folder) {
        return FileAccess.filesIn(folder).stream().map(FileAccess::read).toList();
    }

    @Test
    void theFolderOfAHuntHasAllCopiesOfTheStudentsCodeAndNoneOfTheReference() {
        Path meeting = home.resolve("meeting");
        FileAccess.write(home.resolve("lab"), "");
        FileAccess.write(home.resolve("grader/grader.jar"), "");
        FileAccess.write(meeting.resolve(LabHome.HUNT_FILE), "1A");
        cache(meeting, SourceTree.ofStudent(meeting, Layer.RAFT), "// by the student");
        cache(meeting, SourceTree.ofReference(meeting, Layer.RAFT), "// the reference");
        assertThat(textsIn(meeting.resolve(".lab")).toString())
                .contains("by the student")
                .doesNotContain("the reference");
        FileAccess.deleteFolder(meeting);
        assertThat(textsIn(home).toString()).doesNotContain("by the student");
    }

    @Test
    void theSourcesOfASubmissionStayUntilItsLastGradingHasEnded() {
        Path submission = home.resolve("submission");
        cache(home, SourceTree.ofStudent(home, Layer.RAFT), "// by the instructor");
        cache(home, SourceTree.ofStudent(submission, Layer.RAFT), "// by the student");
        TemporarySources first = new TemporarySources(home, submission);
        new TemporarySources(home, submission).close();
        assertThat(textsIn(home.resolve(".lab/sources"))).hasSize(2);
        first.close();
        assertThat(textsIn(home.resolve(".lab/sources")))
                .singleElement()
                .asString()
                .contains("by the instructor");
    }
}
