// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each download has the same name. The first week is graded, and that of the second week has replaced its download. */
class ReplacedDownloadTest extends InstructorFixture {
    private static final String SECOND = "{ name = 'raft-log', steps = ['1B'] }";

    @BeforeEach
    void gradeTheFirstWeek() {
        you.earnsPercentage = true;
        course("'1A'", 30);
        you.write("roster.csv", "ID,Name", "1001,Ada Voss", "1002,Ben Okoro", "1003,Dov Lin");
        upload("vossada_1001_5001_raft-submission.zip", 10);
        you.run("grade raft in --roster roster.csv");
        FileAccess.deleteFolder(you.path("in"));
    }

    private void course(String steps, int points) {
        you.course(
                "assignments = [{ name = 'raft', steps = [" + steps + "] }, " + SECOND + "]", "points.1A = " + points);
    }

    private void upload(String name, int percent) {
        you.put("raft", "in/" + name, percent, 0);
    }

    @Test
    void thePrintedCommandGradesTheStoredCode() {
        upload("vossada_1001_6001_raft-log-submission.zip", 100);
        you.run("grade raft-log in");
        course("'1A'", 40);

        assertThat(you.followCommandsIn(you.run("table"))).isOne();
        assertThat(you.grades("raft")).isEqualTo("4,0,0");
        assertThat(you.run("table")).doesNotContain("outdated");
    }

    @Test
    void thePrintedCommandFinishesAnInterruptedGradingInItsOwnFolder() {
        upload("1001.zip", 100);
        you.gradingsLeft = 0;
        you.run(2, "grade raft in --roster roster.csv --results other");
        you.gradingsLeft = 1;
        FileAccess.deleteFolder(you.path("in"));

        assertThat(you.followCommandsIn(you.run("table --results other"))).isOne();
        assertThat(you.table("other").rows().get(0).grades().get("raft").text()).isEqualTo("30");
        assertThat(you.grades("raft")).isEqualTo("3,0,0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "vossada_1001_6001_raft-log-submission.zip",
                "vossada_LATE_1001_6001_Raft-Log-submission-1.zip",
                "Ada Voss_71_assignsubmission_file/raft-log-submission (1).zip",
                "Raft_1001_attempt_2027-03-08-21-15-00_raft-log-submission.zip",
                "4711-815 - Ada Voss - Mar 8, 2027 915 PM/raft-log-submission",
                "1001_raft-log.zip"
            })
    void theDownloadOfAnotherAssignmentIsRefused(String name) {
        upload(name, 100);
        var before = you.files("results");

        for (String options : List.of("", " --dry-run", " --change-settings")) {
            assertThat(you.run(2, "grade raft in" + options))
                    .contains("are named for raft-log", "--accept-other-names");
        }
        assertThat(you.files("results")).isEqualTo(before);
        assertThat(you.run("grade raft-log in")).doesNotContain("named for");
    }

    @Test
    void aFolderWithTheUploadsOfBothWeeksIsRefused() {
        upload("vossada_1001_5001_raft-submission.zip", 10);
        upload("vossada_1001_6001_raft-log-submission.zip", 100);
        upload("okoroben_1002_5002_raft-submission.zip", 20);

        assertThat(you.run(2, "grade raft in")).contains("named for raft-log (1 of 2)");
    }

    @Test
    void theInstructorCanAcceptSuchUploadsOnceAndLeaveThemOutLater() {
        String file = "vossada_1001_6001_raft-log-submission.zip";
        upload(file, 100);
        you.run("grade raft in --accept-other-names --accept-changes");
        you.run("grade raft in");
        assertThat(you.grades("raft")).isEqualTo("30,0,0");

        you.run("grade raft in --assign " + file + "=nobody --accept-changes");
        assertThat(you.grades("raft")).isEqualTo("3,0,0");
    }

    @Test
    void theMistakeOfOneStudentIsOnlyListed() {
        upload("1001/raft-submission.zip", 10);
        upload("1002/raft-submission.zip", 20);
        upload("1003/raft-log-submission.zip", 30);

        assertThat(you.run("grade raft in")).contains("named for another assignment: 1\n  1003 Dov Lin");
        assertThat(you.grades("raft")).isEqualTo("3,6,9");
    }

    @Test
    void repositoriesServeSeveralAssignments() {
        you.put("raft", "in/raft-log-1001", 50, -1);
        upload("raft-log-1002.zip", 60);
        you.write("in/raft-log-1002.zip/lab1-raft/src/main/java/io/multiraft/raft/Raft.java", "interface Raft {}");
        upload("1003/lab1-raft/src/main/java/io/multiraft/lab1", 70);
        upload("1003/raft-log-submission.zip", 70);

        assertThat(you.run("grade raft in --accept-changes")).doesNotContain("named for");
        assertThat(you.grades("raft")).isEqualTo("15,18,21");
    }

    @Test
    void whatOnlyADownloadCanTellNeedsOne() {
        assertThat(you.run(2, "grade raft-log")).contains("no submissions for raft-log; name the download");
        assertThat(you.run(2, "grade raft --roster roster.csv")).contains("name the download");

        you.course("assignments = [{ name = 'raft', steps = ['1A', '1B', '1C', '1D', '2A'] }]");
        assertThat(you.run("table")).contains("the stored code lacks lab2", "grade raft DOWNLOAD --change-settings");
        assertThat(you.run(2, "grade raft --change-settings")).contains("stored without lab2");
    }

    @Test
    void withoutADownloadAFileOfNobodyIsStillReported() {
        upload("1001.zip", 10);
        upload("final.zip", 90);
        you.run("grade raft in");
        you.run("grade raft --change-settings");

        assertThat(you.run("table")).contains("for each of final.zip");
    }

    @Test
    void aRejectedUploadHasNoEarlierResultTheFirstTime() {
        you.write("in/1002/notes.txt", "no code");

        assertThat(you.run("grade raft in")).doesNotContain("already had a result");
        assertThat(you.run("grade raft in")).contains("1 of 1 submissions already had a result");
    }
}
