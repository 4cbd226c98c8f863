// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.testing.SampleFiles;
import java.util.stream.IntStream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * In a {@link RandomSemester}, the table is that of a simple model, no returned grade changes unasked, repeating a command
 * changes nothing, and a command for one lab changes nothing of another. The grader is updated in mid-semester, which
 * changes no grade without {@code --change-settings} or a regrade. Most semesters have a random course file.
 * {@code TranscriptsTest} checks the maxima of the same courses with real gradings, and in the commands of students.
 */
class SemesterPropertyTest {
    @Property(tries = 1, seed = "1", shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void aSemesterFollowsTheModel(@ForAll long seed) {
        play(seed, 18, true);
    }

    @Tag("ci")
    @Example
    void aSemesterWithoutALateRuleFollowsTheModel() {
        play(4, 18, false);
    }

    @Tag("ci")
    @Example
    void aSemesterWithAnAssignmentThatHasOnlyABonusFollowsTheModel() {
        play(-8942, 20, true);
    }

    @Tag("release")
    @Property(tries = 40, seed = "2", shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void manySemestersFollowTheModel(@ForAll long seed, @ForAll boolean hasLateRule) {
        play(seed, 20, hasLateRule);
    }

    @Property(tries = 1, seed = "3", shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void aTableIsFreshOrNamesWhatIsOutdated(@ForAll long seed) {
        playWithChanges(seed, 2);
    }

    @Tag("release")
    @Property(tries = 10, seed = "5", shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void manyTablesAreFreshOrNameWhatIsOutdated(@ForAll long seed) {
        playWithChanges(seed, 20);
    }

    private static void playWithChanges(long seed, int commands) {
        try (TemporaryFolder folder = new TemporaryFolder("lab-test-")) {
            ChangingSemester semester = new ChangingSemester(folder.path(), seed);
            IntStream.range(0, commands).forEach(command -> semester.step());
            semester.end();
        }
    }

    private static void play(long seed, int commands, boolean hasLateRule) {
        String home = SampleFiles.HOME.toString();
        try (TemporaryFolder folder = new TemporaryFolder("lab-test-")) {
            System.setProperty("lab.home", folder.path().toString());
            RandomSemester semester = new RandomSemester(folder.path(), seed, hasLateRule);
            IntStream.range(0, commands / 2).forEach(command -> semester.step());
            semester.updateGrader();
            IntStream.range(commands / 2, commands).forEach(command -> semester.step());
            semester.end();
        } finally {
            System.setProperty("lab.home", home);
        }
    }
}
