// SPDX-License-Identifier: Apache-2.0
package io.multiraft.handout;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.History;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Output;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.timeline.HistoryTimeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example in docs/live.md that records and checks a history. */
class HistoryExampleTest {
    @TempDir
    private Path folder;

    @Test
    void theExampleFindsAResultThatNoOrderExplains() throws IOException {
        // snippet history
        History<Input, Output> history = new History<>();
        int put = history.recordCall(1, Input.put("x", "1"), 100); // client 1, at 100 microseconds
        int get = history.recordCall(2, Input.get("x"), 300);
        history.recordReturn(get, Optional.of(new KvModel.Found("2")), 400);

        var recorded = new RecordedHistory<>(new KvModel(), history.operations(), TimeFormat.MICROSECONDS);
        Verdict<Input, Output> verdict = recorded.checkPrefixIfUndecided(1_000_000);
        if (verdict instanceof Verdict.NotLinearizable<Input, Output> violation) {
            System.out.println(violation.explanation());
            HistoryTimeline.writePage(
                    folder.resolve("history.html"), "An example", ExplainedHistory.of(recorded, verdict));
        }
        // end
        assertThat(folder.resolve("history.html")).isNotEmptyFile();
        assertThat(history.operations().get(put).isPending()).isTrue();
    }
}
