// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.testing.SampleFiles.LAB1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.submission.DownloadArchive;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A published repository is updated, and a student hands in from it. */
@Tag("release")
class CourseUpdateTest {
    private static final String RAFT = "lab1-raft/src/main/java/io/multiraft/raft/Raft.java";

    @TempDir
    private Path folder;

    private LabCommand update(String... options) {
        return lab("course update", ObjectArrays.concat(folder.resolve("labs").toString(), options));
    }

    @Test
    void theUpdateKeepsWhatPeopleHaveWrittenAndTheArchiveOfAStudentIsGraded() throws Exception {
        Path labs = folder.resolve("labs");
        LabCommand.run("course", "new", labs.toString(), "--labs=1-1");
        Path published = labs.resolve("grader/published.txt");
        FileAccess.write(published, FileAccess.read(published).replaceFirst("\\w+(?=  README.md)", "0"));
        FileAccess.write(labs.resolve("grader/grader.jar"), "an older grader");
        FileAccess.write(labs.resolve("grader/lib/lab1-raft-1.8.0.jar"), "an older library");
        new SkeletonFolder(labs).write(Skeleton.upTo("1A", SampleFiles.HOME, "lab1"));
        FileAccess.write(labs.resolve(LAB1 + "Mine.java"), "package io.multiraft.lab1; class Mine {}");
        FileAccess.write(labs.resolve(LAB1 + "._Mine.java"), "\0");
        FileAccess.write(labs.resolve("README.md"), "Our course");
        FileAccess.write(labs.resolve(RAFT), "changed");
        Map<String, byte[]> studentFiles = SampleFiles.filesIn(labs.resolve(LAB1));

        assertThat(update().out())
                .contains("kept your version of README.md", "updated grader/grader.jar", "your version is now")
                .doesNotContain("kept your version of docs");
        assertThat(SampleFiles.filesIn(labs.resolve(LAB1))).containsExactlyEntriesOf(studentFiles);
        assertThat(labs.resolve("README.md")).hasContent("Our course");
        assertThat(labs.resolve(RAFT)).hasSameTextualContentAs(SampleFiles.HOME.resolve(RAFT));
        assertThat(labs.resolve(".lab/before-update/" + RAFT)).hasContent("changed");
        assertThat(labs.resolve(".gitignore")).content().contains("submission.zip");
        assertThat(labs.resolve("grader/lib/lab1-raft-1.8.0.jar")).doesNotExist();
        assertThat(labs.resolve("lab2-kv")).doesNotExist();
        assertThat(update().out()).contains("was up to date").hasLineCount(2);

        ProcessBuilder submit = new ProcessBuilder("./lab", "submit", "--schedules=1")
                .directory(labs.toFile())
                .redirectErrorStream(true);
        submit.environment().put("JAVA_HOME", System.getProperty("java.home"));
        assertThat(SampleFiles.text(submit.start().getInputStream().readAllBytes()))
                .containsPattern("lab1-submission.zip scores 2\\d/100 in lab1");
        studentFiles.remove("._Mine.java");
        assertThat(DownloadArchive.pathsInZip(labs.resolve("lab1-submission.zip")))
                .containsExactlyElementsOf(SampleFiles.below(LAB1, studentFiles).keySet());

        assertThat(update("--labs=1-2").out()).contains("added " + StudentCode.folderOf("lab2"));
        assertThat(update("--labs=1").err()).contains("cannot remove a lab");
    }

    @Test
    void anotherFolderIsNotTouched() {
        assertThat(lab("course update", SampleFiles.HOME.toString()).err())
                .contains("is not a repository for students");
        assertThat(update().exitCode()).isEqualTo(2);
        assertThat(folder).isEmptyDirectory();
    }
}
