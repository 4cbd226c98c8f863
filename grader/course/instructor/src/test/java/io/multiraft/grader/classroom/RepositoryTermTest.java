// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.testing.SampleFiles;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A repository has one history and one owner for the whole term. Lab 3 is due on 1 March, and lab 4 on 8 March. */
@Tag("ci")
class RepositoryTermTest extends InstructorFixture {
    private static final String DEADLINES = "deadlines = { lab3 = '2027-03-01 UTC', lab4 = '2027-03-08 UTC' }";
    private static final String LATE = "late.percent-per-day = 10";
    private static final String ADA = "in/labs-1001";

    @BeforeEach
    void begin() {
        you.write("roster.csv", "ID,Name", "1001,Ada Voss");
        you.rules(DEADLINES, LATE);
    }

    private void handOut() {
        String skeleton = StudentCode.folderOf("lab3");
        FileAccess.writeAll(you.path(ADA + "/" + skeleton), SampleFiles.filesIn(SampleFiles.HOME.resolve(skeleton)));
        you.shell("cd " + ADA + "; commit 2027-02-01T12:00:00Z");
    }

    private void commit(int points, String time) {
        you.shell("rm -rf " + ADA + "/lab3-configserver");
        you.commit("lab3", ADA, points, time);
    }

    private void addLab4(String repository, int points, String time) {
        you.put("lab4", repository + "/four", points, 0);
        you.shell("cd " + repository + "; commit 2027-03-" + time + ":00Z");
    }

    private String grade(String lab) {
        return you.run("grade " + lab + " in --roster roster.csv");
    }

    @Test
    void theCodeThatWasHandedOutIsNoAttempt() {
        handOut();
        grade("lab3");
        assertThat(you.returnGrades()).contains("only the code that was handed out");
        assertThat(you.gradings).isEmpty();

        commit(100, "02T12:00");
        assertThat(grade("lab4")).containsPattern("lab: lab3 is open for 1001 .*class grade lab3 REPOSITORIES");
        assertThat(grade("lab3")).contains("lab3: 0 -> 90").doesNotContain("lab: ");
    }

    @Test
    void aFirstCommitThatTurnsUpWithADateInTimeIsHeld() {
        handOut();
        grade("lab3");
        you.returnGrades();
        commit(100, "01T12:00");

        assertThat(you.run(1, "grade lab3 in")).contains("held, because it was returned");
    }

    @Test
    void theImportForAnotherAssignmentShowsThatAnExtensionWasNotUsed() {
        you.rules(DEADLINES, LATE, "extensions.lab3.1001 = '2027-03-12 UTC'");
        handOut();
        assertThat(grade("lab3")).contains("is open for 1001 Ada Voss (the last download is from before the deadline");

        you.now = Instant.parse("2027-03-13T00:00:00Z");
        grade("lab4");
        assertThat(you.grades("lab3")).isEqualTo("0");
    }

    @Test
    void aPullOnASecondComputerMakesNothingLate() {
        handOut();
        you.shell("git clone -q " + ADA + " laptop; cd laptop; echo >notes; commit 2027-02-28T12:00:00Z");
        commit(80, "01T12:00");
        you.shell("cd laptop; at 2027-03-03T12:00:00Z pull -q --no-rebase --no-edit; git -C ../" + ADA
                + " pull -q ../../laptop");

        assertThat(grade("lab3")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80");
        assertThat(you.run("explain 1001"))
                .as("the merge has no code of its own")
                .doesNotContain("2027-03-03");
    }

    @Test
    void theInstructorDecidesAboutACommitThatWasRewrittenAfterTheDeadline() {
        commit(80, "01T12:00");
        you.shell("cd " + ADA + "; at 2027-03-03T12:00:00Z commit -q --amend --no-edit");
        String id = you.shell("git -C " + ADA + " rev-parse --short=7 HEAD").strip();
        assertThat(grade("lab3"))
                .contains("is open for 1001", "was written in time", "2 by its new date", "as 1001." + id + " = DAYS");

        you.rules(DEADLINES, LATE, "days-late.lab3.1001." + id + " = 0");
        assertThat(you.run("table")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void aForcedPushTakesNoCommitAway() {
        commit(80, "01T12:00");
        grade("lab3");
        you.put(ADA, 85);
        you.shell(
                "cd " + ADA
                        + "; at 2027-03-03T12:00:00Z commit -qa --amend --reset-author --no-edit; git reflog expire --expire=now --all; git gc -q --prune=now");

        assertThat(grade("lab3")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }

    @Test
    void withoutALateRuleABetterLateCommitNeedsConsent() {
        you.rules(DEADLINES);
        commit(60, "01T12:00");
        commit(0, "02T12:00");
        assertThat(grade("lab3")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("60");

        commit(90, "03T12:00");
        assertThat(grade("lab4")).contains("lab: lab3 has late commits of 1001");
        assertThat(grade("lab3")).contains("a late commit needs your consent: 1001 Ada Voss, lab3: 60 -> 90");
        assertThat(you.grades("lab3")).isEqualTo("60");

        you.run("table --accept-changes=1001");
        commit(10, "03T13:00");
        assertThat(grade("lab3")).doesNotContain("lab: lab3", "held", "another download");
        assertThat(you.grades("lab3")).isEqualTo("90");
    }

    @Test
    void aLateCommitNeedsConsentEvenIfNothingWasInTime() {
        you.rules(DEADLINES);
        commit(90, "03T12:00");

        assertThat(grade("lab3")).contains("lab3: 0 -> 90");
        assertThat(you.returnGrades()).contains("counts only with the instructor's consent");
        assertThat(you.grades("lab3")).isEqualTo("0");
    }

    @ParameterizedTest
    @CsvSource({"first, 50", "side, 63", "HASH, 50"})
    void theInstructorNamesACommitOrATag(String name, String grade) {
        commit(50, "01T10:00");
        String id = you.shell("cd " + ADA
                        + "; at 2027-03-01T10:00:00Z tag -am first first; git rev-parse HEAD; git checkout -qb work")
                .strip();
        commit(70, "02T10:00");
        you.shell("cd " + ADA + "; git tag side; git checkout -q main");
        commit(80, "01T12:00");
        grade("lab3");
        you.returnGrades();
        you.rules(DEADLINES, LATE, "attempts.lab3.1001 = '" + name.replace("HASH", id) + "'");

        assertThat(grade("lab3")).contains("80 -> " + grade).doesNotContain("lab: ");
    }

    @Test
    void aTagThatTheStudentMovesIsHeld() {
        commit(50, "01T10:00");
        you.shell("git -C " + ADA + " tag final");
        you.rules(DEADLINES, LATE, "attempts.lab3.1001 = 'final'");
        grade("lab3");
        you.returnGrades();
        commit(100, "01T12:00");
        you.shell("git -C " + ADA + " tag -f final");

        assertThat(you.run(1, "grade lab3 in")).contains("held, because it was returned");
    }

    @Test
    void anAssignedOwnerLastsAndAnotherOneCountsForAllAssignments() {
        you.write("roster.csv", "ID", "1001", "1002");
        you.commit("lab3", "in/pixel", 80, "01T12:00");
        you.commit("lab3", "in/template", 0, "01T12:00");
        you.run("grade lab3 in --roster roster.csv --assign pixel=1001 --assign template=nobody");
        addLab4("in/pixel", 80, "08T12:00");
        you.commit("lab4", "in/template", 0, "08T12:00");

        assertThat(grade("lab4")).doesNotContain("is open for 1002");
        assertThat(you.grades("lab4")).isEqualTo("80,0");
        you.run("grade lab4 in --assign pixel=1002");
        assertThat(grade("lab3")).doesNotContain("lab: ");
        assertThat(you.grades("lab3") + " " + you.grades("lab4")).isEqualTo("0,80 0,80");
    }

    @Test
    void aRepositoryIsLeftOutAsAWholeAndForOneAssignment() {
        commit(80, "01T12:00");
        commit(100, "02T12:00");
        grade("lab3");
        addLab4(ADA, 100, "08T12:00");

        you.run("grade lab3 in --assign labs-1001=nobody");
        addLab4(ADA, 99, "08T14:00");
        grade("lab3");
        grade("lab4");

        assertThat(you.grades("lab3") + " " + you.grades("lab4")).isEqualTo("0 100");
    }

    @Test
    void theRepositoryOfAnotherAssignmentMayHaveTheSameName() {
        commit(50, "01T12:00");
        grade("lab3");
        you.commit("lab4", "next/labs-1001", 80, "02T12:00");

        assertThat(you.run("grade lab4 next")).doesNotContain("lab: ");
        assertThat(you.grades("lab3") + " " + you.grades("lab4")).isEqualTo("50 80");
    }

    @Test
    void aRepositoryThatIsClonedLaterOpensTheEarlierAssignment() {
        you.write("roster.csv", "ID", "1001", "1002");
        commit(100, "01T12:00");
        grade("lab3");
        you.commit("lab3", "in/labs-1002", 70, "01T12:00");

        assertThat(grade("lab4")).contains("lab3 is open for 1002 (the repository was found after the last grading)");
        grade("lab3");
        assertThat(you.grades("lab3")).isEqualTo("100,70");
    }

    @Test
    void withoutADeadlineTheImportForAnotherAssignmentChangesNothing() {
        you.rules("");
        commit(80, "01T12:00");
        grade("lab3");
        commit(0, "05T12:00");

        assertThat(grade("lab4")).doesNotContain("lab: ");
        assertThat(you.grades("lab3")).isEqualTo("80");
    }
}
