// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.table.LabGrade;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangedCourseTest extends InstructorFixture {
    private static final String FIRST = "{ name = 'first', steps = ['1A'] }";

    @BeforeEach
    void gradeWithABonus() {
        you.earnsPercentage = true;
        course("{ name = 'first', steps = ['1A'], bonus = ['1B'] }", "");
        you.put("first", "in/ada", 100, 0);
        assertThat(you.run("grade first in")).doesNotContain("outdated");
    }

    private void course(String assignments, String points) {
        you.course("assignments = [" + assignments + "]", "[points]", "1A = 30", "1B = 10", points);
    }

    @Test
    void aMovedStepNeverCountsTwice() {
        course(FIRST + ", { name = 'second', steps = ['1B'] }", "");

        assertThat(you.run("grade second in"))
                .contains("1B is no longer a part of it", "grade first --change-settings");
        assertThat(you.table().rows().get(0).totalText()).isEmpty();
        you.run("export --format csv --to out");
        assertThat(you.files("out")).containsOnlyKeys("second/ada.csv");
        assertThat(you.run("grade first --change-settings")).doesNotContain("outdated");
        assertThat(you.table().rows().get(0).total()).isEqualTo(100);
    }

    @Test
    void aRenamedAssignmentNeverCountsTwice() {
        course("{ name = 'votes', steps = ['1A'] }", "");
        assertThat(you.run("table")).contains("first is no longer in the course file");
        you.run("grade votes in");

        assertThat(you.run("table")).contains("held back until you give it the weight 0");
        you.rules("weights = { first = 0, votes = 1 }");
        assertThat(you.table().rows().get(0).total()).isEqualTo(100);
    }

    @Test
    void eachCommandNoticesPointsThatMoveWithinAStep() {
        course(
                "{ name = 'first', steps = ['1A'], bonus = ['1B'] }",
                "aServerVotesOnlyForCandidatesWithAnUpToDateLog = 9");

        for (String command :
                List.of("table", "explain ada", "feedback", "export --format csv", "hunt first", "merge")) {
            assertThat(you.run(command)).as(command).contains("the points of 1B are earned differently");
        }
    }

    @Test
    void aBonusThatWeighsAsMuchAsAnAssignmentCausesAWarning() {
        course(FIRST + ", { name = 'extra', bonus = ['1B'] }", "");
        you.run("grade first in --change-settings");
        you.run("grade extra in");

        assertThat(you.run("table")).contains("extra has only a bonus of 10 points, but without weights");
        you.rules("weights = { first = 100, extra = 5 }");
        assertThat(you.run("table")).doesNotContain("weights");
        assertThat(you.run("explain ada")).contains("extra: 10 of 10 bonus points", "total: 105%");
    }

    @Test
    void newPointsChangeNoGradeAndNoMaximumUnasked() {
        you.write("in/ben/B.java", "package other; class B {}");
        you.run("grade first in");
        you.course("assignments = [" + FIRST + "]", "[points]", "1A = 50");
        assertThat(you.run("grade first in")).contains("are outdated").doesNotContain("changed grades");
        assertThat(you.grades("first")).isEqualTo("40,0");
        assertThat(you.table().highest("first", LabGrade::max)).isEqualTo(30);
        you.run("grade first in --change-settings");
        assertThat(you.table().rows()).allMatch(row -> row.grades().get("first").max() == 50);
    }
}
