// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explorepage;

import com.fasterxml.jackson.databind.JsonNode;
import io.multiraft.grader.explore.InvalidRunException;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.explore.session.RunView;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.pageserver.Assets;
import io.multiraft.grader.pageserver.PageServer;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** The page of {@code ./lab explore} and {@code ./lab puzzle}. */
public final class ExplorePage implements AutoCloseable {
    private static final Assets ASSETS = new Assets(
            ExplorePage.class,
            "explore.ui.",
            List.of(
                    "cards.js",
                    "code.js",
                    "controls.js",
                    "envelopes.js",
                    "explore.css",
                    "history.js",
                    "input.js",
                    "links.js",
                    "main.js",
                    "picture.js",
                    "texts.js"));

    private final PageServer server;
    private final RunSession session;

    /** {@code view} is null if the page stays as it is, and {@code code} unless the page has asked for it. */
    record Reply(boolean ok, String message, RunView view, JsonNode code) {
        Reply(boolean ok, String message, RunView view) {
            this(ok, message, view, null);
        }
    }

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
        server.start(ASSETS, () -> reply(() -> showing(session.view())), this::respond);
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

    private Reply perform(JsonNode request) {
        return switch (request.path("action").asText()) {
            case "add" ->
                add(
                        request.path("after").asInt(Integer.MAX_VALUE),
                        request.path("line").asText());
            case "go-to" -> showing(session.goTo(request.path("count").asInt()));
            case "compare" -> showing(session.compare(request.path("both").asBoolean()));
            case "open" -> showing(session.openPuzzle(request.path("puzzle").asText()));
            case "fork" -> showing(session.forkAt(request.path("event").asLong()));
            case "code" ->
                new Reply(
                        true,
                        "",
                        null,
                        session.code(request.path("event").asLong()).timeline());
            case "save" -> new Reply(true, session.save().shown(), session.view());
            default -> refusal(Text.of("pageserver.no-action"));
        };
    }

    private Reply add(int after, String line) {
        RunView view = session.add(after, line);
        boolean isSolved = view.task() != null && view.task().lesson() != null;
        return isSolved ? new Reply(true, session.saveSolution().shown(), session.view()) : showing(view);
    }

    private synchronized Reply reply(Supplier<Reply> work) {
        try {
            return work.get();
        } catch (ImplementationException e) {
            return refusal(e.text());
        } catch (InvalidRunException e) {
            return refusal(e.reason());
        } catch (IllegalArgumentException | UncheckedIOException e) {
            return refusal(Text.verbatim(e.getMessage()));
        }
    }

    private static Reply showing(RunView view) {
        return new Reply(true, "", view);
    }

    private static Reply refusal(Text reason) {
        return new Reply(false, reason.shown(), null);
    }

    @Override
    public void close() {
        server.close();
    }
}
