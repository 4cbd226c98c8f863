// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.pageserver.PageServer.Response;
import io.multiraft.grader.text.Text;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Answers the requests in which the page asks for an {@link Action}. */
final class ActionRequests {
    /** An action can wait long for a group without a leader. The server's other threads remain for the view. */
    static final int MAX_WAITING_ACTIONS = 4;

    private final Semaphore actionPermits = new Semaphore(MAX_WAITING_ACTIONS);
    private final Function<Action, ActionResult> actions;

    ActionRequests(Function<Action, ActionResult> actions) {
        this.actions = actions;
    }

    Response respond(byte[] body) {
        Optional<Action> action = Action.parse(body);
        if (action.isEmpty()) {
            return Response.refusal(HttpURLConnection.HTTP_BAD_REQUEST, Text.of("pageserver.no-action"));
        }
        // an action that repairs the cluster must not wait for those that wait for the repair
        if (!action.get().waitsForLeader()) {
            return Response.json(HttpURLConnection.HTTP_OK, actions.apply(action.get()));
        } else if (!actionPermits.tryAcquire()) {
            return Response.refusal(
                    HttpURLConnection.HTTP_UNAVAILABLE, Text.of("clusterpage.busy", MAX_WAITING_ACTIONS));
        }
        try {
            return Response.json(HttpURLConnection.HTTP_OK, actions.apply(action.get()));
        } finally {
            actionPermits.release();
        }
    }
}
