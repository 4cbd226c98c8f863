// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.text.Language;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./lab mutants --hints} on samples; {@code .ci/release} runs it on all mutants, in Chinese. */
@Tag("ci")
class AdviceForMutantsTest {
    @AfterEach
    void selectEnglish() {
        Language.ENGLISH.select();
    }

    /** In these reports, a peer's reply, a snapshot, a repetition or a client's last request decides what is listed. */
    @Test
    void theListedAndTheMarkedEventsAreAboutTheFailure() {
        LabCommand command = lab(
                "mutants --hints --seed 1",
                "rs-04-snapshot-keeps-conflicting-suffix",
                "mc-25-removed-leader-stays",
                "pv-29-old-replies-count-for-quorum",
                "rs-62-closed-snapshot-used",
                "cl-41-deadline-timer-left-running",
                "kl-54-one-read-per-index",
                "kl-93-commits-postpone-timeouts",
                "book-decimal-keys",
                "tx-52-keys-joined-with-separator");

        assertThat(command.out()).contains("lists of events: checked 9, incomplete 0");
    }

    /** The report quotes the line of this mutant, which has an English comment. */
    @Test
    void aChineseReportMayQuoteCodeWithItsComment() {
        assertThat(outputOf("mutants --hints --lang zh sb-04-bucket-id-without-separator"))
                .contains("killed 1/1", "with English 0");
    }

    @Test
    void theSampleGetsRightHintsAndMarkedPages(@TempDir Path pages) {
        String sample = "re-01-vote-ignores-votedfor cs-02-round-robin-reassign";
        assertThat(outputOf("mutants --hints --lang zh " + sample, "--pages=" + pages))
                .contains(
                        "killed 2/2; first rule: right 2; hints: right 2,",
                        "pages: events 1, values 1,",
                        "with English 0");

        assertThat(pages.resolve("lab1/re-01-vote-ignores-votedfor.html"))
                .content(StandardCharsets.UTF_8)
                .contains("<html lang=\"zh-CN\">", "VOTE_ONCE");
    }
}
