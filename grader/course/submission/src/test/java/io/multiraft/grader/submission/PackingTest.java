// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static io.multiraft.grader.testing.SampleFiles.LAB1;
import static io.multiraft.grader.testing.SampleFiles.below;
import static io.multiraft.grader.testing.SampleFiles.bytes;
import static io.multiraft.grader.testing.SampleFiles.skeleton;
import static io.multiraft.grader.testing.SampleFiles.solved;
import static io.multiraft.grader.testing.SampleFiles.zip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** However correct code is packed, it is the code that gets graded. */
class PackingTest {
    private final Map<String, byte[]> correct = below(LAB1, solved("lab1"));

    @TempDir
    private Path folder;

    private StudentCode read(Map<String, byte[]> files, String lab) throws IOException, RejectedSubmissionException {
        return StudentCode.read(new Submission("a", Files.write(folder.resolve("a.zip"), zip(files))), lab, HOME);
    }

    private StudentCode assertCorrectCodeIsFound(Map<String, byte[]> files) throws Exception {
        StudentCode code = read(files, "lab1");
        assertThat(code.hash()).isEqualTo(new StudentCode(new TreeMap<>(correct), List.of()).hash());
        assertThat(code.remarks()).noneMatch(remark -> remark.has("feedback.given-code-not-used"));
        return code;
    }

    private static Map<String, byte[]> both(Map<String, byte[]> first, Map<String, byte[]> second) {
        Map<String, byte[]> all = new TreeMap<>(first);
        all.putAll(second);
        return all;
    }

    @Test
    void archivesAreOpenedToADepthOfThree() throws Exception {
        Map<String, byte[]> files = correct;
        for (int depth = 1; depth <= 3; depth++) {
            files = Map.of("lab1.zip", zip(files), "report.pdf", bytes("%PDF-1.4"));
            assertThat(assertCorrectCodeIsFound(files).remarks()).isEmpty();
        }
        Map<String, byte[]> tooDeep = Map.of("lab1.zip", zip(files));
        assertThatThrownBy(() -> read(tooDeep, "lab1")).hasMessageContaining("within more than 3 other archives");
    }

    @Test
    void anInnerArchiveThatIsTooLargeOrIsRarIsNamed() throws Exception {
        ByteBuffer zip = ByteBuffer.wrap(zip(Map.of("big.zip", new byte[1]))).order(ByteOrder.LITTLE_ENDIAN);
        zip.putInt(zip.getInt(zip.limit() - 6) + 24, 300_000_000);
        assertThatThrownBy(() -> read(Map.of("a.zip", zip.array()), "lab1"))
                .hasMessageContaining("big.zip is not opened", "200 MB");
        assertThat(assertCorrectCodeIsFound(both(correct, Map.of("new.rar", bytes("Rar!"))))
                        .remarks())
                .singleElement()
                .asString()
                .contains("new.rar", "it is rar");
    }

    @Test
    void aByteOrderMarkOrCommentsInGbkDoNotHideThePackage() throws Exception {
        for (byte[] start : List.of(bytes("\uFEFF"), "// 多数派\r\n".getBytes(Charset.forName("GBK")))) {
            byte[] source = Bytes.concat(start, bytes("package io.multiraft.lab1; class A {}"));
            assertThat(read(Map.of("A.java", source), "lab1").files()).containsEntry(LAB1 + "A.java", source);
        }
    }

    @Test
    void anOldCopyIsNotUsedAndIsNamed() throws Exception {
        Map<String, byte[]> older = Map.of(
                LAB1 + "Quorum.java",
                bytes("package io.multiraft.lab1;"),
                "lab1-raft/src/main/java/io/multiraft/raft/Raft.java",
                bytes("changed"));
        assertThat(assertCorrectCodeIsFound(both(correct, below("backup/" + LAB1, skeleton())))
                        .remarks())
                .map(Object::toString)
                .containsExactly("the copy of lab1 in backup/ was not used, but the one in its usual place");
        assertThat(assertCorrectCodeIsFound(both(correct, below("monday/", older)))
                        .remarks())
                .hasSize(1);
        assertThat(assertCorrectCodeIsFound(both(correct, Map.of("lab1-submission.zip", zip(older))))
                        .remarks())
                .hasSize(1);
        assertThat(assertCorrectCodeIsFound(both(solved("lab1"), below(LAB1, skeleton())))
                        .remarks())
                .hasSize(1);
    }

    @Test
    void theFilesOfTwoLabsInOneFolderAreSeparated() throws Exception {
        Map<String, byte[]> files =
                Map.of("A.java", bytes("package io.multiraft.lab1;"), "B.java", bytes("package io.multiraft.lab2;"));
        assertThat(read(files, "lab2").files())
                .containsOnlyKeys(LAB1 + "A.java", StudentCode.folderOf("lab2") + "B.java");
    }
}
