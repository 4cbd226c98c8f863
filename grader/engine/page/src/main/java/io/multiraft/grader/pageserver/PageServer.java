// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.pageserver;

import com.google.common.net.InetAddresses;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The HTTP server of a page. It listens on the loopback interface only. Other users of the computer can reach that,
 * so the view and the actions need a token. Other sites in the user's browser can reach it, too, so it checks the
 * headers {@code Origin} and, against DNS rebinding, {@code Host}.
 */
public final class PageServer implements AutoCloseable {
    public static final int MAX_BODY_BYTES = 64 << 10;

    private static final int MAX_HEAD_BYTES = 64 << 10;
    private static final int HTTP_HEADERS_TOO_LARGE = 431;
    private static final List<String> READING_METHODS = List.of("GET", "HEAD");
    private static final String HOST = "127.0.0.1";
    private static final Pattern LOOPBACK = Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?");
    private static final int TOKEN_BYTES = 16;

    private static final int MAX_THREADS = 16;

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'self' 'unsafe-inline'; img-src data:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "same-origin",
            "Cache-Control",
            "no-store");

    private final HttpServer http;
    private final String token;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(MAX_THREADS, MAX_THREADS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

    private record Refusal(boolean ok, String message) {}

    /** The reply to a request. */
    public record Response(int status, String contentType, String body) {
        public static Response json(int status, Object value) {
            return new Response(status, "application/json", Json.toSingleLine(value));
        }

        public static Response refusal(int status, Text reason) {
            return json(status, new Refusal(false, reason.shown()));
        }
    }

    /**
     * Opens the port; 0 chooses a free one. Requests wait until {@link #start}.
     *
     * @throws IOException if it cannot listen there
     */
    public PageServer(int port) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true"); // otherwise, each reply takes 40 ms
        System.setProperty("sun.net.httpserver.maxReqTime", "10"); // seconds; an unfinished request blocks a thread
        http = HttpServer.create(new InetSocketAddress(InetAddresses.forString(HOST), port), 0);
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        token = HexFormat.of().formatHex(random);
    }

    /** The address of the page. The token is in the fragment, which a browser sends to no server. */
    public URI address() {
        return URI.create("http://" + HOST + ":" + http.getAddress().getPort() + "/#" + token);
    }

    /** Serves the page. {@code actions} gets the body of a request that has passed all checks. */
    public void start(Assets assets, Supplier<?> view, Function<byte[], Response> actions) {
        threads.allowCoreThreadTimeOut(true);
        http.setExecutor(threads);
        http.createContext("/", exchange -> {
            try (exchange) {
                send(exchange, respondOrReport(exchange, assets, view, actions));
            }
        });
        http.start();
    }

    private Response respondOrReport(
            HttpExchange exchange, Assets assets, Supplier<?> view, Function<byte[], Response> actions)
            throws IOException {
        try {
            return respond(exchange, assets, view, actions);
        } catch (RuntimeException e) {
            return Response.refusal(
                    HttpURLConnection.HTTP_INTERNAL_ERROR, Text.of("pageserver.request-failed", e.toString()));
        }
    }

    private Response respond(HttpExchange exchange, Assets assets, Supplier<?> view, Function<byte[], Response> actions)
            throws IOException {
        String path = String.valueOf(exchange.getRequestURI().getRawPath());
        if (!isFromOwnPage(exchange.getRequestHeaders())) {
            return Response.refusal(HttpURLConnection.HTTP_FORBIDDEN, Text.of("pageserver.foreign-request"));
        } else if (path.startsWith("/api/") && !hasToken(exchange.getRequestHeaders())) {
            return Response.refusal(HttpURLConnection.HTTP_FORBIDDEN, Text.of("pageserver.wrong-token"));
        } else if (headBytes(exchange) > MAX_HEAD_BYTES) {
            return Response.refusal(HTTP_HEADERS_TOO_LARGE, Text.of("pageserver.headers-too-large", MAX_HEAD_BYTES));
        }
        byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            return Response.refusal(
                    HttpURLConnection.HTTP_ENTITY_TOO_LARGE, Text.of("pageserver.too-large", MAX_BODY_BYTES));
        } else if (path.equals("/api/view")) {
            return ifAllowed(exchange, READING_METHODS, () -> Response.json(HttpURLConnection.HTTP_OK, view.get()));
        } else if (path.equals("/api/action")) {
            return ifAllowed(exchange, List.of("POST"), () -> actions.apply(body));
        }
        return assets.find(path)
                .map(asset -> ifAllowed(
                        exchange,
                        READING_METHODS,
                        () -> new Response(HttpURLConnection.HTTP_OK, asset.contentType(), asset.content())))
                .orElseGet(() -> Response.refusal(HttpURLConnection.HTTP_NOT_FOUND, Text.of("pageserver.not-found")));
    }

    /** The size of the address and the headers of a request. */
    private static int headBytes(HttpExchange exchange) {
        return exchange.getRequestURI().toString().length()
                + exchange.getRequestHeaders().entrySet().stream()
                        .flatMapToInt(header -> header.getValue().stream()
                                .mapToInt(value -> header.getKey().length() + value.length()))
                        .sum();
    }

    private static Response ifAllowed(HttpExchange exchange, List<String> methods, Supplier<Response> response) {
        if (methods.contains(exchange.getRequestMethod())) {
            return response.get();
        }
        String allowed = String.join(", ", methods);
        exchange.getResponseHeaders().set("Allow", allowed);
        return Response.refusal(HttpURLConnection.HTTP_BAD_METHOD, Text.of("pageserver.wrong-method", allowed));
    }

    /**
     * The port may be any, because a forwarded one has another number; the origin must have the same. Browsers leave out
     * the origin of a GET request of the page itself.
     */
    private static boolean isFromOwnPage(Headers headers) {
        List<String> hosts = headers.getOrDefault("Host", List.of());
        return hosts.size() == 1
                && LOOPBACK.matcher(hosts.get(0)).matches()
                && headers.getOrDefault("Origin", List.of()).stream()
                        .allMatch(origin -> origin.equals("http://" + hosts.get(0)));
    }

    private boolean hasToken(Headers headers) {
        return MessageDigest.isEqual(
                ("Bearer " + token).getBytes(StandardCharsets.UTF_8),
                String.valueOf(headers.getFirst("Authorization")).getBytes(StandardCharsets.UTF_8));
    }

    private static void send(HttpExchange exchange, Response response) throws IOException {
        HEADERS.forEach(exchange.getResponseHeaders()::set);
        exchange.getResponseHeaders().set("Content-Type", response.contentType() + "; charset=utf-8");
        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
            exchange.sendResponseHeaders(response.status(), -1);
            return;
        }
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
    }
}
