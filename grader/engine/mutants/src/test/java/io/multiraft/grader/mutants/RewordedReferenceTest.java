// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.unifieddiff.UnifiedDiffFile;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.load.JavaTokens.Token;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No mutant, variant or hostile submission depends on a comment or a line number. */
class RewordedReferenceTest {
    private static final Path HOME = PatchFixture.home();
    private static final List<String> COMMENTS =
            List.of(" ", "// it's \"new\n", "// two /*\n// lines\n", "/* new; } */", "/**\n * new\n */", "/*\nnew\n*/");

    private final Map<String, SourceText> originals = new HashMap<>();
    private final Map<String, SourceText> reworded = new HashMap<>();

    @Test
    void everyPatchGivesTheSameCodeAfterAllCommentsHaveChanged() {
        List<Path> patches = Stream.of(
                        "lab1/src/test", "lab2/src/test", "lab3/src/test", "lab4/src/test", "src/test/hostile")
                .flatMap(folder -> FileAccess.filesIn(HOME.resolve("grader/" + folder)).stream())
                .filter(file -> TextFile.read(file).contains("\n@@ "))
                .toList();
        List<String> problems = new ArrayList<>();
        for (Path patch : patches) {
            try {
                for (UnifiedDiffFile diff :
                        PatchFile.read(patch, PatchFile.Kind.VARIANT).changes()) {
                    check(FileChange.of(diff));
                }
            } catch (BadPatchException e) {
                problems.add(HOME.relativize(patch) + " " + e.getMessage());
            }
        }
        assertThat(patches).hasSizeGreaterThan(800);
        assertThat(problems).isEmpty();
    }

    private void check(FileChange change) throws BadPatchException {
        if (change.isNewFile()) {
            return;
        }
        SourceText original =
                originals.computeIfAbsent(change.name(), name -> SourceText.of(TextFile.read(HOME.resolve(name))));
        if (!change.isUnambiguous(original)) {
            throw new BadPatchException("matches several places; give it more context, for example with git diff -U8");
        }
        SourceText other = reworded.computeIfAbsent(change.name(), name -> reword(original));
        if (!change.applyTo(other).code().equals(change.applyTo(original).code())) {
            throw new BadPatchException("gives other code when the comments change");
        }
    }

    /** Replaces or removes every comment, and adds new ones, also in the middle of statements. */
    private static SourceText reword(SourceText source) {
        Random random = new Random(1);
        StringBuilder text = new StringBuilder();
        for (Token token : JavaTokens.of(source.text())) {
            String comment = COMMENTS.get(random.nextInt(COMMENTS.size()));
            text.append(!token.spaceBefore().isEmpty() && random.nextInt(8) == 0 ? " " + comment : "");
            text.append(token.spaceBefore()).append(token.isComment() ? comment : token.text());
        }
        return SourceText.of(text.toString());
    }
}
