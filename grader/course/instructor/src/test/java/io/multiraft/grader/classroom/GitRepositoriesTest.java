// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The grader finds the commits that count. The deadline is 8 March, and work may be three days late. */
@Tag("ci")
class GitRepositoriesTest extends InstructorFixture {
    private static final String RULES =
            "deadlines.lab3 = '2027-03-08 UTC'\nlate = { percent-per-day = 10, max-days = 3 }";

    @BeforeEach
    void begin() {
        you.rules(RULES);
    }

    private void commit(int points, String time) {
        you.commit("lab3", "server", points, time);
    }

    private String gradeClone(String options) {
        you.shell("git clone -q " + options + " file://$PWD/server in/ada");
        return you.run("grade lab3 in");
    }

    @ParameterizedTest
    @CsvSource({"0, 09T12:00, 80", "90, 09T12:00, 81", "90, 10T12:00, 80", "100, 14T12:00, 80", "50, 08T12:00, 50"})
    void theBestOfTheLastCommitsOfEachDayCounts(int points, String time, String grade) {
        commit(100, "06T12:00");
        commit(80, "07T12:00");
        commit(points, time);
        you.shell("git clone -q --bare server in/bare.git; git clone -q --depth 2 file://$PWD/server in/shallow");
        gradeClone("");
        assertThat(you.grades("lab3").split(",", -1)).hasSize(3).containsOnly(grade);
    }

    @Test
    void aCommitThatCannotWinIsNotGraded() {
        commit(85, "07T12:00");
        commit(1, "09T12:00");
        commit(2, "09T13:00");
        commit(3, "10T12:00");
        commit(4, "14T12:00");
        gradeClone("");
        assertThat(you.gradings).containsExactly(List.of(85, 1), List.of(2, 1));
    }

    @Test
    void theCheckoutDecidesOnlyWithoutADeadline() {
        commit(10, "01T12:00");
        you.rules("");
        gradeClone("");
        commit(80, "07T12:00");
        you.shell("cd in/ada; git checkout -q --detach; git fetch -q");
        assertThat(you.run("grade lab3 in")).contains("is open for ada", "check out the newest commit");

        you.rules(RULES);
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void aDeadlineOrAnExtensionThatIsEnteredLaterMayNeedAnotherCommit() {
        commit(80, "07T12:00");
        commit(90, "09T08:00");
        commit(0, "09T20:00");
        gradeClone("");
        you.rules(RULES, "extensions.lab3.ada = '2027-03-09 12:00 UTC'");
        assertThat(you.run("table")).contains("a commit that may count has not been read");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("90");
    }

    @Test
    void aBackdatedCommitIsHeld() {
        commit(60, "07T12:00");
        gradeClone("");
        you.returnGrades();
        commit(100, "08T12:00");
        you.shell("git -C in/ada pull -q");
        assertThat(you.run(1, "grade lab3 in")).containsPattern("60 -> 100 \\(commit \\w{7} counts instead of commit");
        assertThat(you.grades("lab3")).isEqualTo("60");
    }

    @Test
    void workOnAnotherBranchCountsOnceItIsMerged() {
        commit(10, "01T12:00");
        you.shell("cd server; git checkout -qb work");
        commit(100, "07T12:00");
        you.shell("cd server; git checkout -q main");
        gradeClone("--branch work");
        assertThat(you.run("table")).contains("were not graded: work, origin/work");
        assertThat(you.grades("lab3")).isEqualTo("10");

        you.shell(
                "cd server; git -c user.name=A -c user.email=a@b merge -q --no-ff --no-commit work; commit 2027-03-09T12:00:00Z");
        you.shell("git -C in/ada pull -q");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("100");
    }

    @Test
    void aStudentsOwnCopyHasItsUnpushedCommits() {
        commit(0, "01T12:00");
        you.shell("git clone -q server in/ada; ln -s /nowhere in/ada/.git/hooks/pre-push");
        you.commit("lab3", "in/ada", 80, "07T12:00");
        you.commit("lab3", "in/ada", 0, "14T12:00");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void aShallowCloneGivesNoDeduction() {
        commit(80, "07T12:00");
        you.shell("cd server; echo >README; commit 2027-03-14T12:00:00Z");
        assertThat(gradeClone("--depth 1")).contains("is open for ada", "git fetch --unshallow");
        you.shell("git -C in/ada fetch -q --unshallow");
        you.run("grade lab3 in");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @ParameterizedTest
    @CsvSource({"--reference server, refers to files outside", "--filter=tree:0, the clone is damaged or partial"})
    void aHistoryThatCannotBeReadIsNamedAsTheCause(String options, String cause) {
        commit(70, "06T12:00");
        commit(80, "07T12:00");
        you.shell("git -C server config uploadpack.allowFilter true");
        gradeClone(options);
        assertThat(you.run("table")).contains("is open for ada", cause);
    }

    @Test
    void codeThatIsNotCommittedHasNoTime() {
        commit(80, "07T12:00");
        gradeClone("");
        you.put("in/ada", 90);
        assertThat(you.run("grade lab3 in")).contains("the time of submission is unknown");
        assertThat(you.run("table")).contains("it is not committed");
    }
}
