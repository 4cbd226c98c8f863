// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Strings;
import io.multiraft.grader.pageserver.PageServer;
import io.multiraft.grader.testing.Polling;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which requests the server of the page refuses. They are sent over a socket, because HTTP clients set Host themselves. */
class PageServerTest {
    private static final String CRASH = "{\"action\":\"crash\",\"server\":\"n1\"}";
    private static final String VIEW = "the view";

    private final List<Action> performed = new CopyOnWriteArrayList<>();
    private final Map<String, String> headers = new HashMap<>();
    private final Semaphore putsStarted = new Semaphore(0);
    private final CompletableFuture<Void> leaderElected = new CompletableFuture<>();
    private final ActionLog log = new ActionLog();
    private PageServer server;
    private int port;

    @BeforeEach
    void startTheServer() throws IOException {
        server = new PageServer(0);
        ActionRequests requests = new ActionRequests(log, action -> action.title(address -> address), action -> {
            performed.add(action);
            if (action instanceof Action.Put) {
                putsStarted.release();
                leaderElected.join();
            }
            return ActionResult.done(Text.EMPTY);
        });
        server.start(ClusterPage.ASSETS, () -> VIEW, requests::respond);
        port = server.address().getPort();
        headers.put("Host", "127.0.0.1:" + port);
        headers.put("Origin", "http://127.0.0.1:" + port);
        headers.put("Authorization", "Bearer " + server.address().getFragment());
    }

    @AfterEach
    void stopTheServer() {
        leaderElected.complete(null);
        server.close();
    }

    private Socket open(String method, String path, String body) throws IOException {
        StringBuilder request = new StringBuilder(method + " " + path + " HTTP/1.1\r\nConnection: close\r\n");
        headers.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
        request.append("Content-Length: " + body.length() + "\r\n\r\n" + body);
        Socket socket = new Socket(server.address().getHost(), port);
        socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static String replyOf(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String get(String path) throws IOException {
        return replyOf(open("GET", path, ""));
    }

    private String post(String action) throws IOException {
        return replyOf(open("POST", "/api/action", action));
    }

    private void assertRefused() throws IOException {
        assertThat(get("/api/view")).startsWith("HTTP/1.1 403").doesNotContain(VIEW);
        assertThat(post(CRASH)).startsWith("HTTP/1.1 403");
        assertThat(performed).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void thePageItselfGetsTheViewAndCanAct(String host) throws IOException {
        headers.put("Host", host + ":" + port);
        headers.put("Origin", "http://" + host + ":" + port);
        assertThat(get("/api/view")).startsWith("HTTP/1.1 200").contains(VIEW);
        assertThat(post(CRASH)).startsWith("HTTP/1.1 200");
        assertThat(performed).containsExactly(new Action.Crash("n1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:9", "127.0.0.1", "[::1]:9"})
    void thePageWorksThroughAForwardedPortButNoPageOfAnotherPortDoes(String host) throws IOException {
        headers.put("Host", host);
        headers.put("Origin", "http://localhost:8");
        assertRefused();
        headers.put("Origin", "http://" + host);
        assertThat(post(CRASH)).startsWith("HTTP/1.1 200");
    }

    @Test
    void aRequestWithoutTheTokenIsRefused() throws IOException {
        headers.remove("Authorization");
        assertRefused();
        assertThat(get("/"))
                .startsWith("HTTP/1.1 200")
                .doesNotContain(server.address().getFragment());
    }

    @Test
    void theTokenOfAnotherStartIsRefused() throws IOException {
        try (PageServer other = new PageServer(0)) {
            other.start(ClusterPage.ASSETS, () -> VIEW, body -> PageServer.Response.json(200, ""));
            headers.put("Authorization", "Bearer " + other.address().getFragment());
        }
        assertRefused();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://example.org",
                "null",
                "http://127.0.0.1:1",
                "https://127.0.0.1:PORT",
                "http://127.0.0.1:PORT.example.org"
            })
    void aRequestFromAnotherOriginIsRefused(String origin) throws IOException {
        headers.put("Origin", origin.replace("PORT", Integer.toString(port)));
        assertRefused();
        assertThat(replyOf(open("OPTIONS", "/api/action", ""))).doesNotContainIgnoringCase("Access-Control-Allow");
    }

    @ParameterizedTest
    @ValueSource(strings = {"example.org:PORT", "localhost:1@example.org", "127.0.0.1.example.org:PORT", ""})
    void aRequestWithAWrongHostIsRefused(String host) throws IOException {
        headers.remove("Origin");
        headers.put("Host", host.replace("PORT", Integer.toString(port)));
        headers.values().remove("");
        assertRefused();
        assertThat(get("/")).startsWith("HTTP/1.1 403");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/../text/clusterpage.properties",
                "/%2e%2e/text/page.properties",
                "/pageserver/Assets.class",
                "/clusterpage/index.html",
                "/clusterpage/missing.js",
                "/clusterpage/../timeline/page.js",
                "/timeline/page.js",
                "/api/other"
            })
    void onlyTheFilesOfThePageAreServed(String path) throws IOException {
        assertThat(get(path)).startsWith("HTTP/1.1 404");
    }

    @Test
    void thePageMayNeitherLoadFromOtherHostsNorBeFramed() throws IOException {
        assertThat(get("/")).contains("default-src 'none'", "script-src 'self';", "frame-ancestors 'none'");
    }

    @Test
    void aRequestHasASizeLimit() throws IOException {
        assertThat(post(Strings.padEnd(CRASH, PageServer.MAX_BODY_BYTES + 1, ' ')))
                .startsWith("HTTP/1.1 413");
        assertThat(performed).isEmpty();
        assertThat(post(Strings.padEnd(CRASH, PageServer.MAX_BODY_BYTES, ' '))).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{",
                "{'action':'run','command':'ls'}",
                "{'action':'crash'}",
                "{'action':'crash','server':null}",
                "{'action':'add-group','gid':2,'data':'/tmp'}",
                "{'action':'leave','gid':1.5}",
                "{'action':'add-group','gid':2}{}"
            })
    void aBodyThatIsNoActionIsRefused(String body) throws IOException {
        assertThat(post(body.replace('\'', '"'))).startsWith("HTTP/1.1 400");
        assertThat(performed).isEmpty();
    }

    @Test
    void aServerCanBeRestartedWhileCommandsWaitForItAndEachKeepsItsOutcome() throws IOException, InterruptedException {
        String put = "{\"action\":\"put\",\"key\":\"k%d\",\"value\":\"v\"}";
        int limit = ActionRequests.MAX_WAITING_ACTIONS;
        for (int key = 0; key < limit; key++) {
            post(put.formatted(key));
            post(put.formatted(key)); // a repetition of the last action, which still waits
        }
        putsStarted.acquire(limit);

        post(put.formatted(limit));
        post("{\"action\":\"restart\",\"server\":\"n1\"}");
        assertThat(get("/api/view")).contains(VIEW);
        assertThat(log.view().entries().stream().filter(entry -> entry.result() != null))
                .map(entry -> entry.title() + " " + entry.result().status())
                .containsExactly("Restart n1 DONE", "Put \"k8\" = \"v\" FAILED");

        leaderElected.complete(null);
        awaitOutcomes(limit + 2);
        assertThat(log.view().entries()).hasSize(limit + 2);
        assertThat(performed).hasSize(limit + 1);
    }

    @Test
    void aGetWaitsOnlyForThePutOfItsOwnKey() throws IOException, InterruptedException {
        post("{\"action\":\"put\",\"key\":\"a\",\"value\":\"v\"}");
        putsStarted.acquire();
        post("{\"action\":\"get\",\"key\":\"a\"}");
        post("{\"action\":\"get\",\"key\":\"b\"}");
        awaitOutcomes(1);
        leaderElected.complete(null);
        awaitOutcomes(3);

        assertThat(log.view().entries())
                .map(ActionLog.Entry::title)
                .containsExactly("Get \"a\"", "Put \"a\" = \"v\"", "Get \"b\"");
    }

    private void awaitOutcomes(int count) throws InterruptedException {
        Polling polling = new Polling();
        while (log.view().entries().stream()
                        .filter(entry -> entry.result() != null)
                        .count()
                < count) {
            polling.pause(log.view());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/api/view", "/missing"})
    void headGetsTheHeadersOfGet(String path) throws IOException {
        String full = get(path).replaceAll("Date: .*", "Date");

        assertThat(replyOf(open("HEAD", path, "")).replaceAll("Date: .*", "Date"))
                .isEqualTo(full.substring(0, full.indexOf("\r\n\r\n") + 4));
    }

    @Test
    void theReplyToAWrongMethodNamesTheRightOnes() throws IOException {
        assertThat(replyOf(open("DELETE", "/", ""))).startsWith("HTTP/1.1 405").contains("Allow: GET, HEAD");
        assertThat(replyOf(open("GET", "/api/action", CRASH)))
                .startsWith("HTTP/1.1 405")
                .contains("Allow: POST");
        assertThat(performed).isEmpty();
    }

    @Test
    void theSizeLimitHoldsForEachPartOfARequest() throws IOException {
        String padding = "0".repeat(PageServer.MAX_BODY_BYTES + 1);
        assertThat(replyOf(open("GET", "/", padding))).startsWith("HTTP/1.1 413");
        assertThat(get("/?" + padding)).startsWith("HTTP/1.1 431");
        headers.put("X-Padding", padding);
        assertThat(get("/")).startsWith("HTTP/1.1 431");
    }
}
