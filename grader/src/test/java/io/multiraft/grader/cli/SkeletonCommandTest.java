// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Gaps;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.progress.OwnDesign;
import io.multiraft.grader.text.Language;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No use of {@code ./lab skeleton} loses a learner's work, or undoes an earlier use without saying so. */
@Tag("ci")
class SkeletonCommandTest {
    private static final String QUORUM = "lab1-raft/src/main/java/io/multiraft/lab1/Quorum.java";
    private static final String KEYS = "lab4-shardkv/src/main/java/io/multiraft/lab4/BucketKeys.java";

    private static final String SERVER = QUORUM.replace("Quorum", "RaftServer");

    @TempDir
    private Path folder;

    private String skeleton(int exitCode, String options) {
        LabCommand command = LabCommand.lab(("skeleton " + options).strip(), folder.toString());
        Language.ENGLISH.select();
        assertThat(command.exitCode()).as("%s", command).isEqualTo(exitCode);
        return command.out() + command.err();
    }

    private String text(String file) {
        return FileAccess.read(folder.resolve(file));
    }

    private void edit(String file, String comment) {
        FileAccess.write(folder.resolve(file), text(file) + "// " + comment + "\n");
    }

    @Test
    void theEmptyStartOfEachLabCompilesInBothLanguagesAndAsksForItsFirstStep() {
        for (String language : List.of("en", "zh")) {
            assertThat(skeleton(0, "--empty --lang " + language)).doesNotContain(".lab");
            for (LabDescription lab : LabDescription.ALL) {
                Gaps gaps = new LayerCompiler(folder).gaps(SourceTree.ofStudent(folder, Layer.firstOf(lab.name())));
                assertThat(gaps.compilerError()).isEmpty();
                assertThat(gaps.unfinishedSteps().firstKey()).matches("\\dA");
                assertThat(OwnDesign.isIn(folder, lab.name())).isTrue();
            }
        }
        assertThat(text(SERVER)).containsPattern("\\p{IsHan}").doesNotContain("the handout", "the role");
    }

    @Test
    void theEmptyStartSavesEditedFilesAndKeepsTheWarmUpAndOtherLabs() {
        String warmUp = QUORUM.replace("Quorum", "WarmUpNode");
        skeleton(0, "");
        edit(warmUp, "done");
        edit(QUORUM, "mine");
        edit(KEYS, "other lab");
        assertThat(OwnDesign.isIn(folder, "lab1")).isFalse();

        assertThat(skeleton(0, "--empty --lab lab1")).contains("saved your files of lab1", "#the-contract");
        assertThat(text(".lab/saved/lab1-1/Quorum.java")).contains("// mine");
        assertThat(folder.resolve(QUORUM)).doesNotExist();
        assertThat(text(warmUp)).contains("// done");
        assertThat(text(KEYS)).contains("// other lab");

        assertThat(skeleton(0, "--empty --lab lab1")).doesNotContain("saved");
        FileAccess.write(folder.resolve(SERVER).resolveSibling("notes.txt"), "my design");
        skeleton(0, "--empty --lab lab1");
        assertThat(text(".lab/saved/lab1-2/notes.txt")).isEqualTo("my design");
    }

    @Test
    void noFileOfTheSkeletonIsMixedIntoADesignOfOnesOwn() {
        skeleton(0, "--empty --lab lab1");
        edit(SERVER, "mine");

        assertThat(skeleton(0, "--up-to 2A --keep-edited")).contains("lab1 does not follow", "--lab lab1 --up-to 1G");
        assertThat(folder.resolve(QUORUM)).doesNotExist();
        assertThat(folder.resolve(KEYS)).exists();
        assertThat(skeleton(2, "--empty --up-to 1A")).hasLineCount(1);
        assertThat(skeleton(2, "--empty --keep-edited")).hasLineCount(1);

        skeleton(0, "--lab lab1 --replace-lab");
        assertThat(folder.resolve(QUORUM)).exists();
        assertThat(text(".lab/saved/lab1-1/RaftServer.java")).contains("// mine");
    }

    @Test
    void anotherLanguageKeepsTheFilledSteps() {
        skeleton(0, "--up-to 1D");
        String filled = text(QUORUM);

        assertThat(skeleton(0, "--lang zh")).contains("1D");
        assertThat(text(QUORUM)).containsPattern("\\p{IsHan}").doesNotContain("TodoException");
        assertThat(skeleton(0, "--lang en")).contains("up to step 1D", "--lang zh");
        assertThat(text(QUORUM)).isEqualTo(filled);
    }

    @Test
    void stepsThatBecomeGapsAgainAreNamed() {
        skeleton(0, "--up-to 1D");

        assertThat(skeleton(0, "--up-to 1A")).contains("lab1 had the code of the reference up to step 1D");
        assertThat(skeleton(0, "")).contains("up to step 1A", "--up-to 1A --replace-lab");
        assertThat(skeleton(0, "")).doesNotContain("had the code");
    }

    @Test
    void gapsInAKeptFileAreNamed() {
        skeleton(0, "");
        edit(KEYS, "mine");

        assertThat(skeleton(2, "--up-to 4D")).hasLineCount(1).contains("--replace-lab");
        assertThat(skeleton(0, "--up-to 4D --keep-edited"))
                .contains("BucketKeys.java; it still has gaps of 4A", "--up-to 4D --replace-lab");
        assertThat(text(KEYS)).contains("// mine");
    }

    @Test
    void oneLabIsSavedAndReplacedAndEachSavedCopyStays() {
        skeleton(0, "--lang zh");
        edit(QUORUM, "other lab");
        edit(KEYS, "first");
        Path ownFile = folder.resolve(KEYS).resolveSibling("own/Factory.java");
        FileAccess.write(ownFile, "own design");

        assertThat(skeleton(0, "--up-to 4a --replace-lab")).contains("lab4-1", "git diff --no-index", "To go back");
        assertThat(text(KEYS)).containsPattern("\\p{IsHan}").doesNotContain("TodoException", "// first");
        assertThat(text(QUORUM)).contains("TodoException", "// other lab");
        assertThat(ownFile).doesNotExist();

        edit(KEYS, "second");
        skeleton(0, "--up-to 4B --replace-lab");
        assertThat(text(".lab/saved/lab4-1/BucketKeys.java")).contains("// first");
        assertThat(text(".lab/saved/lab4-1/own/Factory.java")).isEqualTo("own design");
        assertThat(text(".lab/saved/lab4-2/BucketKeys.java")).contains("// second");
    }

    @Test
    void unclearOptionsChangeNothing() {
        assertThat(skeleton(2, "--replace-lab")).hasLineCount(1).contains("--up-to");
        assertThat(skeleton(2, "--replace-lab --up-to 4A --keep-edited")).hasLineCount(1);
        assertThat(skeleton(2, "--replace-lab --up-to 9Z")).hasLineCount(1);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void inACloneTheTrackedHashesStayAsTheyAre() {
        FileAccess.write(folder.resolve("solutions/src/main/java/io/multiraft/solutions/lab1/A.java"), "");
        skeleton(0, "");
        String hashes = text("lab1-raft/skeleton.sha256");

        skeleton(0, "--lang zh --up-to 1B");
        assertThat(text("lab1-raft/skeleton.sha256")).isEqualTo(hashes);
        assertThat(skeleton(0, "--lang en")).contains("up to step 1B");
    }
}
