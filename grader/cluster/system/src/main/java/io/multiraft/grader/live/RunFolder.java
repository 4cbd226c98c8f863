// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.KvHistoryFormatter;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.RecordedHistories;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.timeline.HistoryTimeline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;

/**
 * The folder of a run. It contains the data directories and logs of the servers, and is kept for analysis unless the
 * run passes.
 */
record RunFolder(Path path) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    /** Creates a new folder in {@code parent}. */
    static RunFolder createIn(Path parent, String name) {
        String prefix = name + "-" + TIME.format(LocalDateTime.now(ZoneId.systemDefault())) + "-";
        return new RunFolder(
                FileAccess.unchecked(() -> Files.createTempDirectory(Files.createDirectories(parent), prefix)));
    }

    /** The file for the output of a server. */
    Path logFile(String server) {
        return path.resolve("server-" + server + ".log");
    }

    /** The data directory of a server. */
    Path dataDirectory(String server) {
        return path.resolve("server-" + server);
    }

    /** Saves the fault schedule. */
    void save(LiveSchedule schedule) {
        Json.write(path.resolve("schedule.json"), schedule);
    }

    /** Saves all events so far. */
    void save(EventLog eventLog) {
        FileAccess.write(path.resolve("events.txt"), String.join("\n", eventLog.lines()) + "\n");
    }

    /**
     * Saves the history, so that {@code ./lab check FOLDER --explain} can read it. If the history is not linearizable,
     * also saves a timeline of it as an HTML page.
     */
    <S> void save(
            RecordedHistory<S, KvModel.Input, KvModel.Output> history, Verdict<KvModel.Input, KvModel.Output> verdict) {
        FileAccess.write(
                path.resolve("history.txt"), String.join("\n", KvHistoryFormatter.lines(history.operations())) + "\n");
        FileAccess.write(
                path.resolve("verdicts.tsv"),
                "file\tmodel\tverdict\tops\tsteps\nhistory.txt\tkv\t" + RecordedHistories.nameOf(verdict) + "\t"
                        + history.operations().size() + "\t" + verdict.steps() + "\n");
        if (verdict instanceof Verdict.NotLinearizable) {
            HistoryTimeline.writePage(
                    path.resolve("history.html"), path.getFileName().toString(), ExplainedHistory.of(history, verdict));
        }
    }
}
