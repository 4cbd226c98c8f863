// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.CodeText;
import io.multiraft.grader.code.Place;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A report ends at a line of the student's code, for each kind of action. */
@Tag("ci")
class PlacesTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            aServerVotesForAtMostOneCandidateInATerm;                 RaftNode;   if \\(votedFor.isPresent\\(\\) &&;            if (currentTerm < 0 &&;          n1 gave its reply to n3;       RaftNode.requestVote
            aServerThatHearsNothingStartsOneElectionAfterTheOther;    RaftNode;   \\.setCandidate\\(context.self\\(\\).text\\(\\)\\); .setCandidate("n9");             n1 sent the RequestVote to;    RaftNode.sendVoteRequests
            aCandidateNeedsTheVotesOfAMajorityInItsOwnTerm;           RaftNode;   context.cancelTimer\\(ELECTION_TIMER\\);      votedFor.stream().skip(1).findAny().get(); The code got as far as; RaftNode.becomeLeaderIfElected
            aFollowerCommitsOnlyEntriesKnownToMatchTheLeadersLog;     RaftNode;   prevLogIndex \\+ request.getEntriesCount\\(\\)\\)\\); log.lastIndex()));        n1 called StateMachine.apply;  RaftNode.applyCommitted
            aLeaderCommitsTheEntriesThatAFollowerAcknowledges;        RaftNode;   index > commitIndex && log.term;              index < 0 && log.term;           n1 went no further;            RaftNode.advanceCommitIndex
            aServerFollowsFigure2WhenItReplicatesEntries;             RaftNode;   Accepted\\(log.lastIndex\\(\\),;              Accepted(log.lastIndex() + 1,;   The result was returned at;    RaftNode.propose
            """)
    void theReportNamesTheLineThatHasActed(
            String test,
            String type,
            String correct,
            String wrong,
            String sentence,
            String method,
            @TempDir Path home) {
        PlantedBug bug = new PlantedBug(home, test, type, correct, wrong).analyse(ReportBudget.PRIMARY);
        CodeSummary code =
                CodeSummary.readBeside(home.resolve(bug.failure.picture())).orElseThrow();
        Place place = code.places().getFirst();
        Path file = FileAccess.filesIn(home).stream()
                .filter(each -> each.endsWith("src/main/java/" + place.path()))
                .findFirst()
                .orElseThrow();
        String line =
                FileAccess.read(file).lines().toList().get(place.line() - 1).strip();

        assertThat(place.method()).isEqualTo(method);
        assertThat(bug.reportInOneLine())
                .containsSubsequence(
                        " what ", " rule ", " where " + sentence, ".java:" + place.line() + ": ", line, " next ");
        assertThat(bug.markedEvents()).anyMatch(event -> event.path("number").asLong() == place.event());
        assertThat(new CodeText(code).ownLinesOf(code.mainEvent().orElseThrow(), 1))
                .as("the last hint")
                .anyMatch(each -> each.contains(".java:" + place.line() + " ") && each.contains(line));
    }
}
