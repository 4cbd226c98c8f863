// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explorepage;

import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.explore.session.RunView;
import io.multiraft.grader.explore.session.SavedRun;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.pageserver.Assets;
import io.multiraft.grader.pageserver.PageServer;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** The page of {@code ./lab explore} and {@code ./lab puzzle}. */
public final class ExplorePage implements AutoCloseable {
    private static final Assets ASSETS = new Assets(ExplorePage.class, "explore.ui.");

    private final PageServer server;
    private final RunSession session;
    private String codeProblem;

    /**
     * The reply to any request.
     *
     * @param state what the page has to show now, whether or not the request was successful; null if there is nothing
     *     to show yet, or if the page has asked for {@code code}
     * @param isStale whether the request was refused because it was made for another revision
     */
    record Reply(boolean ok, String message, State state, boolean isStale, JsonNode code) {}

    /**
     * What the page shows. Each of its actions names the {@code revision} that it was made for.
     *
     * @param codeProblem why the present code cannot run, so that {@code view} is that of earlier code; null if it can
     */
    record State(RunSession.Revision revision, RunView view, SavedRun saved, String codeProblem) {}

    /**
     * Serves {@code session}; port 0 chooses a free one.
     *
     * @throws IllegalArgumentException if the port cannot be used
     */
    public ExplorePage(RunSession session, int port) {
        this.session = session;
        try {
            server = new PageServer(port);
        } catch (IOException e) {
            throw new IllegalArgumentException(Text.format("explore.cannot-listen", port, e.getMessage()), e);
        }
        server.start(ASSETS, () -> reply(this::refresh), this::respond);
    }

    /** The address of the page, with its token. */
    public URI address() {
        return server.address();
    }

    private PageServer.Response respond(byte[] body) {
        JsonNode request;
        try {
            request = Json.parse(new String(body, StandardCharsets.UTF_8), JsonNode.class);
        } catch (UncheckedIOException e) {
            return PageServer.Response.refusal(HttpURLConnection.HTTP_BAD_REQUEST, Text.of("pageserver.no-action"));
        }
        return PageServer.Response.json(HttpURLConnection.HTTP_OK, reply(() -> perform(request)));
    }

    private Reply refresh() {
        session.view();
        codeProblem = null;
        return success(Text.EMPTY);
    }

    private Reply perform(JsonNode request) {
        RunSession.Revision revision = new RunSession.Revision(
                request.path("run").asString(""), request.path("version").asLong(-1));
        if (!revision.equals(session.revision())) {
            return new Reply(false, Text.format("explore.stale"), state(), /* isStale= */ true, null);
        }
        return switch (request.path("action").asString("")) {
            case "add" ->
                changed(session.add(
                        request.path("after").asInt(Integer.MAX_VALUE),
                        request.path("line").asString("")));
            case "go-to" -> changed(session.goTo(request.path("count").asInt(0)));
            case "compare" -> changed(session.compare(request.path("both").asBoolean(false)));
            case "open" -> open(request.path("puzzle").asString(""));
            case "fork" -> changed(session.forkAt(request.path("event").asLong(0)));
            case "code" ->
                new Reply(
                        true,
                        "",
                        null,
                        /* isStale= */ false,
                        session.code(request.path("event").asLong(0)).timeline());
            case "save" -> save();
            default -> refusal(Text.of("pageserver.no-action"));
        };
    }

    private Reply open(String puzzle) {
        List<Text> problems = new ArrayList<>();
        Reply reply = changed(session.openPuzzle(puzzle, problems::add));
        return problems.isEmpty() ? reply : refusal(Text.sentences(problems));
    }

    /** The first solution of a puzzle is saved at once. If that fails, the refusal shows the changed run. */
    private Reply changed(RunView view) {
        codeProblem = null;
        boolean isSolved = view.task() != null && view.task().lesson() != null;
        if (!isSolved || session.saved().content() != SavedRun.Content.OTHER) {
            return success(Text.EMPTY);
        }
        return save();
    }

    private Reply save() {
        Text message = session.save();
        if (session.lastView().map(RunView::task).isPresent()) {
            session.view(); // its list marks the solved puzzles
        }
        return success(message);
    }

    private synchronized Reply reply(Supplier<Reply> work) {
        try {
            return work.get();
        } catch (ImplementationException e) {
            codeProblem = e.text().shown();
            return refusal(session.lastView().isEmpty() ? e.text() : Text.of("explore.code-cannot-run"));
        } catch (InvalidRunException e) {
            return refusal(e.reason());
        } catch (UncheckedIOException e) {
            return refusal(Text.of(
                    "explore.file-problem",
                    e.getCause() instanceof FileSystemException problem
                            ? problem.getFile()
                            : e.getCause().getMessage()));
        } catch (IllegalArgumentException e) {
            return refusal(Text.verbatim(e.getMessage()));
        }
    }

    private State state() {
        return session.lastView()
                .map(view -> new State(session.revision(), view, session.saved(), codeProblem))
                .orElse(null);
    }

    private Reply success(Text message) {
        return new Reply(true, message.shown(), state(), /* isStale= */ false, null);
    }

    private Reply refusal(Text reason) {
        return new Reply(false, reason.shown(), state(), /* isStale= */ false, null);
    }

    @Override
    public void close() {
        server.close();
    }
}
