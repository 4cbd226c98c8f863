// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.ProbedCode;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.run.CodeRequest;
import io.multiraft.grader.run.InteractiveRuns;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.LiveCode;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Executes runs on the calling thread. It is also the main class of a {@link PlayerProcess}. */
public final class LocalPlayer implements Player {
    /** Java itself may print lines, for example when it waits for a debugger. */
    static final String REPLY_PREFIX = "reply ";

    /** {@code code} is null unless the run is to be recorded. */
    record Request(Start start, RunFile run, CodeRequest code) {
        Request(Start start, RunFile run) {
            this(start, run, null);
        }
    }

    /** If the run was {@code aborted}, the process has ended, and the position has only its end. */
    record Reply(Position position, LiveCode.Result code, boolean aborted) {}

    private final LoadingCache<CompiledLayers, Implementations> loaded =
            CacheBuilder.newBuilder().maximumSize(4).build(CacheLoader.from(classes -> new Implementations(classes)));
    private final LoadingCache<Start, WholeRun> wholeRuns = CacheBuilder.newBuilder()
            .maximumSize(1)
            .build(CacheLoader.from(start -> begin(start, WholeRun.UNKNOWN).asWholeRun()));
    private Request last;
    private volatile Exploration current;

    /** Continues the last run if {@code run} only adds actions to it. */
    @Override
    public Position play(Start start, RunFile run) {
        boolean continues =
                last != null && last.start.equals(start) && run.text().startsWith(last.run.text());
        int performed = continues ? last.run.actions().size() : 0;
        last = new Request(start, run);
        if (!continues) {
            begin(start, wholeRunOf(start));
        }
        run.actions().stream().skip(performed).forEach(current::perform);
        return current.position(/* withFields= */ true);
    }

    @Override
    public LiveCode.Result record(Start start, RunFile run, CodeRequest request) {
        ProbedCode code = ProbedCode.of(loaded.getUnchecked(start.classes()), request.source());
        if (code.table().problem().isPresent()) {
            return LiveCode.Result.missing(code.table().problem().get());
        }
        CallRecorder calls = request.newRecorder(code);
        Deque<LiveCode> recorders = new ArrayDeque<>();
        Exploration played = current;
        try {
            WholeRun whole = wholeRunOf(start);
            current = new Exploration(start, code.implementations(), simulation -> {
                recorders.push(new LiveCode(simulation, calls, request.event(), request.given()));
                return recorders.element();
            });
            return calls.during(() -> {
                current.begin(whole);
                run.actions().forEach(current::perform);
                return recorders.element().finish();
            });
        } finally {
            current = played;
        }
    }

    private WholeRun wholeRunOf(Start start) {
        return start.fork() == null ? WholeRun.UNKNOWN : wholeRuns.getUnchecked(start.afterAllEvents());
    }

    private Exploration begin(Start start, WholeRun whole) {
        current = new Exploration(start, loaded.getUnchecked(start.classes()));
        current.begin(whole);
        return current;
    }

    /** Answers each line of the standard input, until that ends. */
    public static void main(String[] args) throws IOException {
        PrintStream replies = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        InteractiveRuns.replaceStandardStreams();
        LocalPlayer player = new LocalPlayer();
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            player.answer(
                    Json.parse(line, Request.class), reply -> replies.println(REPLY_PREFIX + Json.toSingleLine(reply)));
        }
    }

    private Reply replyTo(Request request) {
        return request.code == null
                ? new Reply(play(request.start, request.run), null, false)
                : new Reply(null, record(request.start, request.run, request.code), false);
    }

    private void answer(Request request, Consumer<Reply> replies) {
        Consumer<Text> abort = facts -> {
            try {
                Position.End end = current.abort(facts);
                current = null; // frees the memory
                replies.accept(new Reply(Position.of(end), null, true));
            } finally {
                Runtime.getRuntime().halt(1);
            }
        };
        try {
            Reply reply = InteractiveRuns.watch(
                    () -> replyTo(request),
                    () -> current == null ? 0 : current.simulation().eventCount(),
                    printed -> current.simulation().recordPrinted(printed),
                    abort);
            replies.accept(reply);
        } catch (OutOfMemoryError e) {
            abort.accept(Text.of("run.out-of-memory"));
        }
    }
}
