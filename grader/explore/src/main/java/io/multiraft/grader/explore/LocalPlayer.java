// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.run.InteractiveRuns;
import io.multiraft.grader.text.Text;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Executes runs on the calling thread. It is also the main class of a {@link PlayerProcess}. */
public final class LocalPlayer implements Player {
    /** Java itself may print lines, for example when it waits for a debugger. */
    static final String REPLY_PREFIX = "reply ";

    record Request(Start start, RunFile run) {}

    /** If the run was {@code aborted}, the process has ended, and the position has only its end. */
    record Reply(Position position, boolean aborted) {}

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
            begin(start, start.fork() == null ? WholeRun.UNKNOWN : wholeRuns.getUnchecked(start.afterAllEvents()));
        }
        run.actions().stream().skip(performed).forEach(current::perform);
        return current.position(/* withFields= */ true);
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

    private void answer(Request request, Consumer<Reply> replies) {
        Consumer<Text> abort = facts -> {
            try {
                Position.End end = current.abort(facts);
                current = null; // frees the memory
                replies.accept(new Reply(Position.of(end), true));
            } finally {
                Runtime.getRuntime().halt(1);
            }
        };
        try {
            Position position = InteractiveRuns.watch(
                    () -> play(request.start, request.run),
                    () -> current == null ? 0 : current.simulation().eventCount(),
                    printed -> current.simulation().recordPrinted(printed),
                    abort);
            replies.accept(new Reply(position, false));
        } catch (OutOfMemoryError e) {
            abort.accept(Text.of("run.out-of-memory"));
        }
    }
}
