// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.run.CodeRequest;
import io.multiraft.grader.run.InteractiveRuns;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.LiveCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Executes runs in a child process, because nothing else can stop code that loops. Not thread-safe. */
public final class PlayerProcess implements Player, AutoCloseable {
    private final List<String> jvmOptions;
    private Process process;

    /** The process starts with the first run, and again after it has ended. */
    public PlayerProcess(List<String> jvmOptions) {
        this.jvmOptions = jvmOptions;
    }

    /** If an action does not return, the position is that before it. */
    @Override
    public Position play(Start start, RunFile run) {
        Optional<LocalPlayer.Reply> reply = ask(new LocalPlayer.Request(start, run));
        if (reply.isPresent() && !reply.get().aborted()) {
            return reply.get().position();
        }
        close();
        int lastLine = run.actions().isEmpty() ? 0 : run.actions().getLast().number();
        Position.End end = reply.map(aborted -> aborted.position().end())
                .orElse(new Position.End(
                        Position.Cause.FAILURE, lastLine, Property.CRASH, Text.of("explore.process-ended")));
        int completed = (int) run.actions().stream()
                .filter(line -> line.number() < end.line())
                .count();
        Optional<LocalPlayer.Reply> before = end.line() == 0
                ? Optional.empty()
                : ask(new LocalPlayer.Request(start, run.first(completed))).filter(second -> !second.aborted());
        if (before.isEmpty()) {
            close();
            return Position.of(end);
        }
        return before.get().position().withUnfinishedStep(end);
    }

    @Override
    public LiveCode.Result record(Start start, RunFile run, CodeRequest code) {
        Optional<LocalPlayer.Reply> reply = ask(new LocalPlayer.Request(start, run, code));
        if (reply.isPresent() && !reply.get().aborted()) {
            return reply.get().code();
        }
        close();
        return LiveCode.Result.missing(Text.of("code.process-ended"));
    }

    /** Empty if the process ends without a reply. */
    private Optional<LocalPlayer.Reply> ask(LocalPlayer.Request request) {
        if (process == null || !process.isAlive()) {
            process = FileAccess.unchecked(new ProcessBuilder(InteractiveRuns.command(LocalPlayer.class, jvmOptions))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)::start);
        }
        try {
            process.outputWriter(StandardCharsets.UTF_8)
                    .append(Json.toSingleLine(request))
                    .append('\n')
                    .flush();
        } catch (IOException e) {
            return Optional.empty();
        }
        return process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(LocalPlayer.REPLY_PREFIX))
                .findFirst()
                .map(line -> Json.parse(line.substring(LocalPlayer.REPLY_PREFIX.length()), LocalPlayer.Reply.class));
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
            process = null;
        }
    }
}
