// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Releases;
import io.multiraft.grader.text.Language;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SkeletonTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final String RAFT_NODE = "lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java";
    private static final String WHY_FROZEN =
            "%s must stay as in release 1.5.0: learners edit the skeletons and then pull"
                    + " updates, so any change can break their work. Change the reference only inside its regions, and keep"
                    + " the markers and the translations";

    @TempDir
    private Path folder;

    private Skeleton skeleton() {
        return Skeleton.of(HOME, "lab1");
    }

    static List<String> labs() {
        return Skeleton.labs(HOME);
    }

    @ParameterizedTest
    @CsvSource({"ENGLISH, skeleton", "CHINESE, skeleton-zh"})
    void theSkeletonsOfRelease150AreFrozen(Language language, String name) throws IOException {
        Path frozen = Releases.unpack("59b75270", "code", folder).resolve(name);
        Path generated = folder.resolve("generated");
        for (String lab : List.of("lab1", "lab2", "lab3", "lab4")) {
            new SkeletonFolder(generated).write(Skeleton.of(HOME, lab).in(language));
        }

        Set<String> files = FileAccess.readAll(frozen).keySet();
        assertThat(FileAccess.readAll(generated).keySet())
                .as(WHY_FROZEN, "the list of files")
                .isEqualTo(files);
        for (String file : files.stream().filter(each -> each.endsWith(".java")).toList()) {
            assertThat(Files.readString(generated.resolve(file)))
                    .as(WHY_FROZEN, file)
                    .isEqualTo(Files.readString(frozen.resolve(file)));
        }
    }

    @ParameterizedTest
    @MethodSource("labs")
    void theCommittedSkeletonIsTheGeneratedOne(String lab) throws IOException {
        Skeleton generated = Skeleton.of(HOME, lab);
        new SkeletonFolder(folder).write(generated);
        for (String name : generated.files().keySet()) {
            Path committed = HOME.resolve(generated.module()).resolve(name);
            assertThat(Files.readString(committed))
                    .as(WHY_FROZEN, name)
                    .isEqualTo(generated.files().get(name));
        }
        assertThat(HOME.resolve(generated.module()).resolve("skeleton.sha256"))
                .hasSameTextualContentAs(folder.resolve(generated.module()).resolve("skeleton.sha256"));
    }

    @Test
    void editedFilesAreReportedButFilesOfAnOlderSkeletonAreNot() throws IOException {
        SkeletonFolder target = new SkeletonFolder(folder);
        assertThat(target.modifiedFiles(skeleton())).isEmpty();
        target.write(skeleton());
        assertThat(target.modifiedFiles(skeleton())).isEmpty();
        assertThat(target.modifiedFiles(Skeleton.upTo("1A", HOME, "lab1"))).isEmpty();
        Files.writeString(folder.resolve(RAFT_NODE), "// mine");
        assertThat(target.modifiedFiles(skeleton())).containsExactly(RAFT_NODE);
    }

    @Test
    void anEditedFileIsKeptWhileTheOthersGetALaterStep() throws IOException {
        SkeletonFolder target = new SkeletonFolder(folder);
        target.write(skeleton());
        Files.writeString(folder.resolve(RAFT_NODE), "// mine");
        new LabPackage(HOME, folder, "lab1").write("1B", Language.ENGLISH);
        assertThat(folder.resolve(RAFT_NODE)).hasContent("// mine");
        assertThat(folder.resolve(RAFT_NODE).resolveSibling("Quorum.java"))
                .content()
                .doesNotContain("TodoException");
        assertThat(target.modifiedFiles(skeleton())).containsExactly(RAFT_NODE);
    }

    @Test
    void filesWithoutRecordedHashesAreTreatedAsEdited() {
        FileAccess.write(folder.resolve(RAFT_NODE), "// from elsewhere");
        assertThat(new SkeletonFolder(folder).modifiedFiles(skeleton())).containsExactly(RAFT_NODE);
    }

    @Test
    void obsoleteFilesAreDeletedUnlessTheyWereEdited() throws IOException {
        SkeletonFolder target = new SkeletonFolder(folder);
        Skeleton full = skeleton();
        target.write(full);
        Skeleton smaller = new Skeleton("lab1-raft", new TreeMap<>(full.files()));
        String roleState = "src/main/java/io/multiraft/lab1/RoleState.java";
        String quorum = "src/main/java/io/multiraft/lab1/Quorum.java";
        smaller.files().remove(roleState);
        smaller.files().remove(quorum);
        Files.writeString(folder.resolve("lab1-raft").resolve(quorum), "// mine");
        target.write(smaller);
        assertThat(folder.resolve("lab1-raft").resolve(roleState)).doesNotExist();
        assertThat(folder.resolve("lab1-raft").resolve(quorum)).hasContent("// mine");
    }
}
