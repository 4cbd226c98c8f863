// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A connection to one tab of Chromium, over the DevTools protocol. */
final class DevTools implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();
    static final long TIMEOUT_SECONDS = 60;

    private final Map<Integer, CompletableFuture<JsonNode>> pendingCalls = new ConcurrentHashMap<>();
    private final BiConsumer<String, JsonNode> listener;
    private final WebSocket socket;
    private int lastId;

    /** The {@code listener} gets the name and the parameters of each event, in another thread. */
    DevTools(URI tab, BiConsumer<String, JsonNode> listener) {
        this.listener = listener;
        this.socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(tab, new Receiver())
                .join();
    }

    /** Calls a method, and returns its result. All events that the tab has sent before are delivered by then. */
    JsonNode call(String method, Map<String, ?> parameters) throws IOException, InterruptedException {
        try {
            JsonNode reply = send(method, parameters).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (reply.has("error")) {
                throw new IOException(method + " has failed: " + reply);
            }
            return reply.path("result");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("no reply to " + method + " " + parameters, e);
        }
    }

    /** Calls a method without waiting for the reply. */
    synchronized CompletableFuture<JsonNode> send(String method, Map<String, ?> parameters) {
        CompletableFuture<JsonNode> reply = new CompletableFuture<>();
        pendingCalls.put(++lastId, reply);
        JsonNode request = JSON.valueToTree(Map.of("id", lastId, "method", method, "params", parameters));
        socket.sendText(request.toString(), true).join();
        return reply;
    }

    @Override
    public void close() {
        socket.abort();
    }

    private final class Receiver implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket source, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                receive(text.toString());
                text.setLength(0);
            }
            source.request(1);
            return null;
        }

        private void receive(String message) {
            JsonNode received = JSON.readTree(message);
            if (received.has("id")) {
                pendingCalls.remove(received.path("id").asInt()).complete(received);
            } else {
                listener.accept(received.path("method").asString(), received.path("params"));
            }
        }
    }
}
