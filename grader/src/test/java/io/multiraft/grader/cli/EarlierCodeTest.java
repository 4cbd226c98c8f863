// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.testing.Releases;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Students' code that was written against an earlier release is compiled and graded without changes. */
@Tag("ci")
class EarlierCodeTest {
    private static final String RELEASES = "io.multiraft.grader.testing.Releases#all";

    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource(RELEASES)
    void theSkeletonsCompile(String release) throws IOException {
        ImplementationChoice skeleton = ImplementationChoice.all(
                Releases.unpack(release, "code", folder).resolve("skeleton").toString());
        assertThat(new LayerCompiler(Releases.HOME)
                        .compile(skeleton, LabDescription.named("lab4").layers())
                        .layers())
                .hasSameSizeAs(LabDescription.named("lab4").layers());
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void theReferencePassesAsAStudentsCode(String release) throws IOException {
        String old =
                Releases.unpack(release, "code", folder).resolve("reference").toString();
        assertPassesATestOfAllLayers(old, old);
    }

    @Test
    void aGapThatIsAStubTodayMayBeCalledBeforeItIsWritten() throws IOException {
        Path student = Releases.unpack("dc320376", "code", folder).resolve("reference");
        Path file = student.resolve("lab2-kv/src/main/java/io/multiraft/lab2/PendingRequests.java");
        FileAccess.write(
                file,
                FileAccess.read(file)
                        .replaceFirst("import ", "import io.multiraft.node.TodoException;\n$0")
                        .replaceFirst(
                                "(?s)(void entryApplied.*?\\{\n).*?(\n {4}})",
                                "$1        throw new TodoException(\"2A\", \"later\");$2"));

        LabCommand grade = LabCommand.run(
                "grade", "everyCommittedCommandIsExecuted", "--jobs=1", "--impl=" + student, "--raft=reference");

        assertThat(grade.exitCode()).as(grade.out() + grade.err()).isZero();
        assertThat(new LayerCompiler(Releases.HOME)
                        .unfinishedSteps(ImplementationChoice.all(student.toString()), Layer.KV))
                .containsExactly("2A");
    }

    /** The changelog of 1.5.0 tells students to keep their own version of each file whose gaps they have filled. */
    @Test
    void finishedLabsStillWorkAfterAnUpdateHasMergedTheFilesWithoutGaps() throws Exception {
        Path release = Releases.unpack("dc320376", "code", folder);
        Path student = release.resolve("reference");
        int updated = 0;
        for (Path file : FileAccess.filesIn(release.resolve("skeleton"))) {
            String name = FileAccess.relativePath(release.resolve("skeleton"), file);
            if (FileAccess.read(file).matches("(?s).*(TODO|TodoException).*")) {
                continue;
            }
            Path own = student.resolve(name);
            Path merged = folder.resolve("merged");
            Path today = Releases.HOME.resolve(name);
            Process merge = new ProcessBuilder(
                            "git", "merge-file", "-p", own.toString(), file.toString(), today.toString())
                    .redirectOutput(merged.toFile())
                    .start();
            if (merge.waitFor() == 0) {
                FileAccess.write(own, FileAccess.read(merged));
                updated++;
            }
        }

        assertThat(updated).isPositive();
        assertPassesATestOfAllLayers(student.toString(), student.toString());
    }

    @Test
    void oldAndNewApplicationsWorkWithOldAndNewServices() throws IOException {
        String old =
                Releases.unpack("ebe42e8", "code", folder).resolve("reference").toString();
        assertPassesATestOfAllLayers(old, "reference");
        assertPassesATestOfAllLayers("reference", old);
    }

    @Test
    void oldCodeIsAlsoGradedInIsolation() throws IOException {
        Path old = Releases.unpack("ebe42e8", "code", folder).resolve("reference");
        // Makes the sources unique, so that they are not in the cache and are compiled in the sandbox.
        FileAccess.write(old.resolve("lab3-configserver/src/main/java/io/multiraft/lab3/A.java"), "// " + old.toUri());
        LabCommand grade = LabCommand.run(
                "grade",
                "theBooksVersion6ToTheByte",
                "--isolated",
                "--schedules=1",
                "--jobs=1",
                "--impl=" + old,
                "--raft=reference",
                "--kv=reference");
        assertThat(grade.exitCode()).as(grade.out() + grade.err()).isZero();
    }

    private static void assertPassesATestOfAllLayers(String kv, String others) {
        LabCommand grade = LabCommand.run(
                "grade",
                "aGroupThatJoinsGetsItsBucketsAndOneThatLeavesGivesThemAway",
                "--schedules=1",
                "--jobs=1",
                "--impl=" + others,
                "--raft=" + others,
                "--config=" + others,
                "--kv=" + kv);
        assertThat(grade.exitCode()).as(grade.out() + grade.err()).isZero();
    }
}
