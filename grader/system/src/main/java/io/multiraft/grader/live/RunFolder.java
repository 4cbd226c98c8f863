// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.KvHistoryFormatter;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.RecordedHistories;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.timeline.HistoryTimeline;
import java.io.IOException;
import java.io.UncheckedIOException;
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
        try {
            Files.createDirectories(parent);
            String time = TIME.format(LocalDateTime.now(ZoneId.systemDefault()));
            return new RunFolder(Files.createTempDirectory(parent, name + "-" + time + "-"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write in " + parent, e);
        }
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
        write("events.txt", String.join("\n", eventLog.lines()) + "\n");
    }

    /**
     * Saves the history, so that {@code ./lab check FOLDER --explain} can read it. If the history is not linearizable,
     * also saves a timeline of it as an HTML page.
     */
    <S> void save(
            RecordedHistory<S, KvModel.Input, KvModel.Output> history, Verdict<KvModel.Input, KvModel.Output> verdict) {
        write("history.txt", String.join("\n", KvHistoryFormatter.lines(history.operations())) + "\n");
        write(
                "verdicts.tsv",
                "file\tmodel\tverdict\tops\tsteps\nhistory.txt\tkv\t" + RecordedHistories.nameOf(verdict) + "\t"
                        + history.operations().size() + "\t" + verdict.steps() + "\n");
        if (verdict instanceof Verdict.NotLinearizable) {
            HistoryTimeline.writePage(
                    path.resolve("history.html"), path.getFileName().toString(), ExplainedHistory.of(history, verdict));
        }
    }

    private void write(String file, String text) {
        try {
            Files.writeString(path.resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write in " + path, e);
        }
    }

    /** Deletes the folder of a run or a data directory, and everything in it. */
    static void delete(Path folder) {
        try {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + folder, e);
        }
    }
}
