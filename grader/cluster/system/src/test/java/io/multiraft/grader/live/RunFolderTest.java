// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.RecordedHistories;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.check.history.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunFolderTest {
    @TempDir
    Path parent;

    @Test
    void anUndecidedHistoryIsNotSavedAsLinearizable() throws IOException {
        RunFolder folder = RunFolder.createIn(parent, "run");
        folder.save(
                new RecordedHistory<>(new KvModel(), List.of(), TimeFormat.MICROSECONDS),
                new Verdict.Undecided<>(7, List.of("a key"), Optional.empty()));
        assertThat(new RecordedHistories(folder.path()).expectedVerdicts())
                .containsExactly(new RecordedHistories.ExpectedVerdict("history.txt", "kv", "undecided", 0, 7));
    }
}
