// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Language;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PuzzlesTest {
    private static final String OWN = """
            [own]
            patch = "own.patch"
            rule = "1A.9"
            harm = "two-leaders"
            fault = "It votes twice."
            lesson = "Vote once."
            """;

    @TempDir
    Path home;

    private Puzzles read(String description) {
        FileAccess.write(home.resolve("lab1-raft/pom.xml"), "");
        FileAccess.write(home.resolve("grader/puzzles/own.toml"), description);
        return new Puzzles(home);
    }

    @Test
    void eachLabHasPuzzlesInBothLanguages() {
        List<Puzzle> all = new Puzzles(LabHome.path()).all();

        assertThat(all).hasSizeGreaterThanOrEqualTo(12).map(Puzzle::lab).containsOnly("lab1", "lab2", "lab3", "lab4");
        assertThat(all).allSatisfy(puzzle -> assertThat(puzzle.patch()).exists());
        assertThat(all)
                .filteredOn(puzzle -> puzzle.patch().getParent().endsWith("src/test/mutants"))
                .allSatisfy(puzzle -> assertThat(
                                puzzle.words().get(Language.CHINESE).hints())
                        .isNotEmpty()
                        .hasSameSizeAs(puzzle.shown().hints()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            two-leaders | two-leader                    | did you mean two-leaders?
            1A.9        | 1A.99                         | "1A.99" is not known
            lesson      | leson                         | did you mean lesson?
            fault       | hints                         | Add the line fault
            [own]       | ["../own"]                    | Begin each puzzle with [NAME]
            [own]       | [own                          | own.toml:1:
            [own]       | [own];points = -1             | whole number
            [own]       | [own];graded-with = "lab9"    | Use one of: lab1
            [own]       | [own];setup = "timout n1"     | did you mean timeout?
            [own]       | [own];controls = ["crsh"]     | did you mean crash?
            """)
    void aWrongDescriptionIsExplained(String right, String wrong, String message) {
        assertThatThrownBy(() -> read(OWN.replace(right, wrong.replace(';', '\n'))))
                .hasMessageContainingAll("own.toml", message);
    }

    @Test
    void aPuzzleCountsOnlyForTheLabThatItsInstructorNames() {
        read(OWN + OWN.replace("[own]", "[counted]\ngraded-with = 'lab2'\npoints = 7"));

        assertThat(Stream.of("lab1", "1A", "1p", "lab2", "2P", "all", "puzzle-own"))
                .map(target -> PuzzleGrading.of(home, List.of(target)).maxPoints())
                .containsExactly(0L, 0L, 2L, 7L, 7L, 7L, 2L);
    }

    @Test
    void aStoredTableFindsAPatchThatHasMoved() {
        Path moved = home.resolve("grader/lab1/src/test/mutants/moved.patch");
        Path own = home.resolve("grader/src/test/mutants/lab1/own.patch");
        for (Path patch : List.of(moved, own)) {
            FileAccess.write(patch, "");
            Puzzles puzzles = read(OWN.replace("own.patch", "../src/test/mutants/lab1/" + patch.getFileName()));
            assertThat(puzzles.named("own").patch()).isEqualTo(patch);
        }
    }

    @Test
    void aPuzzleNeedsThePublishedReference() {
        Puzzle puzzle = read(OWN).named("OWN");

        assertThatThrownBy(() -> new PuzzleCode(home).faulty(puzzle))
                .hasMessageContaining("reference/lab1-reference.jar");
    }
}
