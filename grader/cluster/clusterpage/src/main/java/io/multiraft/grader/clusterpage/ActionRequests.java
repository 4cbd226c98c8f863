// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.pageserver.PageServer.Response;
import io.multiraft.grader.text.Text;
import java.net.HttpURLConnection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Answers the requests in which the page asks for an {@link Action}. Its outcome goes into the {@link ActionLog}. */
final class ActionRequests {
    /** An action can wait long for a group without a leader, and has a thread and a client meanwhile. */
    static final int MAX_WAITING_ACTIONS = 8;

    private static final Executor THREADS = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("page-action-", 0).factory());

    /** Accepts a request only if it has exactly the fields of an action. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .build();

    private final Semaphore actionPermits = new Semaphore(MAX_WAITING_ACTIONS);
    /** The end of the last command on each key that has one waiting. */
    private final Map<String, CompletableFuture<Void>> lastCommands = new ConcurrentHashMap<>();

    private final ActionLog log;
    private final Function<Action, Text> titles;
    private final Function<Action, ActionResult> actions;

    ActionRequests(ActionLog log, Function<Action, Text> titles, Function<Action, ActionResult> actions) {
        this.log = log;
        this.titles = titles;
        this.actions = actions;
    }

    Response respond(byte[] body) {
        Optional<Action> parsed = parse(body);
        if (parsed.isEmpty()) {
            return Response.refusal(HttpURLConnection.HTTP_BAD_REQUEST, Text.of("pageserver.no-action"));
        }
        Action action = parsed.get();
        log.begin(action, titles.apply(action)).ifPresent(number -> start(number, action));
        return Response.json(HttpURLConnection.HTTP_OK, Map.of("ok", true));
    }

    private static Optional<Action> parse(byte[] json) {
        try {
            return Optional.ofNullable(JSON.readValue(json, Action.class));
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    /** An action that repairs the cluster must not wait for those that wait for the repair. */
    private void start(long number, Action action) {
        if (!action.waitsForLeader()) {
            log.finish(number, perform(action));
        } else if (actionPermits.tryAcquire()) {
            startInBackground(number, action);
        } else {
            log.finish(number, ActionResult.failed(Text.of("clusterpage.busy", MAX_WAITING_ACTIONS)));
        }
    }

    /** Commands on the same key run one after the other, so that a Get sees the Put that was clicked before it. */
    private void startInBackground(long number, Action action) {
        Runnable work = () -> performWithPermit(number, action);
        if (action instanceof Action.OnKey command) {
            log.setQueued(number, lastCommands.containsKey(command.key()));
            CompletableFuture<Void> end = lastCommands.compute(
                    command.key(),
                    (key, last) -> last == null
                            ? CompletableFuture.runAsync(work, THREADS)
                            : last.thenRunAsync(work, THREADS));
            CompletableFuture<?> _ = end.thenRun(() -> lastCommands.remove(command.key(), end));
        } else {
            THREADS.execute(work);
        }
    }

    private void performWithPermit(long number, Action action) {
        log.setQueued(number, false);
        ActionResult result = perform(action);
        actionPermits.release();
        log.finish(number, result);
    }

    private ActionResult perform(Action action) {
        try {
            return actions.apply(action);
        } catch (RuntimeException e) {
            return ActionResult.unknown(Text.of("pageserver.request-failed", e.toString()));
        }
    }
}
