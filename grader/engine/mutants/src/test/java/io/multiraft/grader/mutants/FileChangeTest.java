// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A hunk is found by its code, and is refused if its place is uncertain. */
class FileChangeTest {
    private static final String TWINS = """
            void vote() {
                // the vote
                save();
            }
            /**
             * It's a "term.
             */
            void adopt() {
                // the term
                save();
            }
            String url = "http://a";
            """;
    private static final String SECOND_CHANGED = TWINS.replace("term\n    save", "term\n    forget");

    private static FileChange parse(List<String> diff) throws BadPatchException {
        return FileChange.of(UnifiedDiffParser.parse(diff, 0).getFiles().get(0));
    }

    /** Applies the difference between {@link #TWINS} and {@code changed}, with one line of context, to {@code file}. */
    private static String apply(String changed, String file) throws BadPatchException {
        List<String> lines = TWINS.lines().toList();
        List<String> diff = UnifiedDiffUtils.generateUnifiedDiff(
                "a/A.java",
                "b/A.java",
                lines,
                DiffUtils.diff(lines, changed.lines().toList()),
                1);
        return parse(diff).applyTo(SourceText.of(file)).text();
    }

    @Test
    void commentsAndLineNumbersTogetherChooseAmongEqualCode() throws Exception {
        assertThat(apply(SECOND_CHANGED, TWINS)).isEqualTo(SECOND_CHANGED);
        assertThat(apply(SECOND_CHANGED, "// new\n" + TWINS)).isEqualTo("// new\n" + SECOND_CHANGED);
    }

    @Test
    void neitherCommentsNorLineNumbersChooseAlone() {
        String reworded = TWINS.replace("// the", "// a");
        String firstAtTheLineOfTheSecond = "// new\n".repeat(7);
        for (String file : List.of(
                reworded,
                reworded.replace("a vote", "the term"),
                firstAtTheLineOfTheSecond + reworded,
                firstAtTheLineOfTheSecond + TWINS)) {
            assertThatThrownBy(() -> apply(SECOND_CHANGED, file))
                    .hasMessageContaining("the hunk for line 9 matches the code in several places");
        }
    }

    @Test
    void aHunkMayAddATypeAtTheEndOfAFileThatHasGrown() throws Exception {
        FileChange change = parse(List.of("--- a/A.java", "+++ b/A.java", "@@ -4,1 +4,2 @@", " }", "+class B {}"));
        String file = "// new\nclass A {\n    A() {\n    }\n}\n";
        assertThat(change.applyTo(SourceText.of(file)).text()).isEqualTo(file + "class B {}\n");
    }

    @Test
    void aWrittenDiffHasEnoughContext() throws Exception {
        String padding = "// a\n// b\n// c\n";
        SourceText before = SourceText.of(TWINS.replace("\n", "\n" + padding));
        SourceText after = SourceText.of(SECOND_CHANGED.replace("\n", "\n" + padding));
        assertThat(parse(FileChange.diff("A.java", before, after))
                        .applyTo(SourceText.of(TWINS))
                        .text())
                .isEqualTo(SECOND_CHANGED);
    }

    @Test
    void theFileKeepsItsCommentsAndGetsThoseThatThePatchAdds() throws Exception {
        String changed = TWINS.replace("adopt() {\n", "adopt() {\n    // the bug\n    forget(); // too early\n");
        assertThat(apply(changed, TWINS.replace("term", "epoch"))).isEqualTo(changed.replace("term", "epoch"));
    }

    @Test
    void aStringIsCodeEvenIfItLooksLikeAComment() {
        assertThatThrownBy(() -> apply(TWINS.replace("url", "uri"), TWINS.replace("//a", "//b")))
                .hasMessageContaining("does not match the code");
    }

    @Test
    void aHunkMatchesOnlyWholeLines() {
        assertThatThrownBy(() -> apply(SECOND_CHANGED, TWINS.replace("save", "log.save")))
                .hasMessageContaining("does not match the code");
    }

    @Test
    void twoHunksMayCommentOutTheCodeBetweenThem() throws Exception {
        FileChange change = parse(List.of(
                "--- a/A.java",
                "+++ b/A.java",
                "@@ -1,2 +1,3 @@",
                " a();",
                "+/*",
                " b();",
                "@@ -4,2 +5,3 @@",
                " d();",
                "+*/",
                " e();"));
        assertThat(change.applyTo(SourceText.of("a();\nb();\nc(); /* new */\n// new\nd();\ne();\n"))
                        .withoutComments())
                .isEqualTo("a();\ne();\n");
    }
}
