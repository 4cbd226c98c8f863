// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A headless Chromium, controlled over the DevTools protocol. */
public final class Browser implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern PORT = Pattern.compile("DevTools listening on ws://127\\.0\\.0\\.1:(\\d+)/");
    private static final long TIMEOUT_SECONDS = 60;

    private final Process process;
    private final WebSocket connection;
    private final BlockingQueue<JsonNode> replies = new LinkedBlockingQueue<>();
    private final List<String> consoleMessages = Collections.synchronizedList(new ArrayList<>());
    private final List<String> requestedUrls = Collections.synchronizedList(new ArrayList<>());
    private int lastId;

    private Browser(Process process, URI page) {
        this.process = process;
        this.connection = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(page, new Receiver())
                .join();
    }

    /** The installed Chromium or Chrome; empty if there is none. */
    private static Optional<Path> executable() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .flatMap(folder -> Stream.of("chromium", "chromium-browser", "google-chrome")
                        .map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Starts the browser, or skips the test if there is none; {@code profile} is an empty folder for its files. */
    public static Browser start(Path profile) throws IOException, InterruptedException {
        Path executable = executable().orElseGet(() -> Assumptions.abort("Chromium is not installed"));
        ProcessBuilder builder = new ProcessBuilder(
                        executable.toString(),
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-default-apps",
                        "--disable-sync",
                        "--window-size=1400,900",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("TMPDIR", profile.toString());
        Process process = builder.start();
        BufferedReader errorOutput = process.errorReader(StandardCharsets.UTF_8);
        for (String line = errorOutput.readLine(); line != null; line = errorOutput.readLine()) {
            Matcher port = PORT.matcher(line);
            if (port.find()) {
                discard(errorOutput);
                Browser browser = new Browser(process, firstPage("http://127.0.0.1:" + port.group(1) + "/json/list"));
                for (String domain : List.of("Runtime", "Log", "Network", "Page")) {
                    browser.call(domain + ".enable", Map.of());
                }
                return browser;
            }
        }
        throw new IOException("the browser has ended with exit code " + process.waitFor());
    }

    /** Reads and ignores the rest of the output. Otherwise, the browser would block when the pipe is full. */
    private static void discard(BufferedReader output) {
        Thread reader = new Thread(() -> output.lines().forEach(line -> {}), "browser output");
        reader.setDaemon(true);
        reader.start();
    }

    private static URI firstPage(String listUrl) throws IOException, InterruptedException {
        String targets = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(listUrl)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        for (JsonNode target : JSON.readTree(targets)) {
            if (target.path("type").asText().equals("page")) {
                return URI.create(target.path("webSocketDebuggerUrl").asText());
            }
        }
        throw new IOException("the browser has no page: " + targets);
    }

    /** Collects the messages of the browser: replies to calls, console messages of pages, and network requests. */
    private final class Receiver implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                receive(text.toString());
                text.setLength(0);
            }
            socket.request(1);
            return null;
        }

        private void receive(String message) {
            try {
                JsonNode received = JSON.readTree(message);
                JsonNode parameters = received.path("params");
                switch (received.path("method").asText()) {
                    case "" -> replies.add(received); // a message without a method is the reply to a call
                    case "Runtime.exceptionThrown", "Log.entryAdded" -> consoleMessages.add(parameters.toString());
                    case "Runtime.consoleAPICalled" ->
                        consoleMessages.add(parameters.path("args").toString());
                    case "Network.requestWillBeSent" ->
                        requestedUrls.add(parameters.path("request").path("url").asText());
                    default -> {
                        // other events do not matter
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private JsonNode call(String method, Map<String, Object> parameters) throws IOException, InterruptedException {
        int id = ++lastId;
        connection
                .sendText(JSON.writeValueAsString(Map.of("id", id, "method", method, "params", parameters)), true)
                .join();
        JsonNode reply = replies.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (reply == null || reply.has("error") || reply.path("id").asInt() != id) {
            throw new IOException("unexpected reply to " + method + ": " + reply);
        }
        return reply.path("result");
    }

    /** Opens a page, and waits until its script has run. Returns how long this has taken, in milliseconds. */
    public double open(URI page) throws IOException, InterruptedException {
        call("Page.navigate", Map.of("url", page.toString()));
        return evaluate("""
                new Promise((resolve) => {
                  const check = () => (document.body?.dataset.ready ? resolve(performance.now()) : setTimeout(check, 5));
                  check();
                })""").asDouble();
    }

    /** Evaluates an expression in the page; waits for its result if it is a promise. */
    public JsonNode evaluate(String expression) throws IOException, InterruptedException {
        JsonNode result =
                call("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (result.has("exceptionDetails")) {
            throw new IOException(expression + " failed: " + result);
        }
        return result.path("result").path("value");
    }

    /** Presses a key, and waits until the page has been drawn again. */
    public void press(String key) throws IOException, InterruptedException {
        String typed = key.equals("Enter") ? "\r" : key;
        for (String type : List.of("keyDown", "keyUp")) {
            Map<String, Object> text = typed.length() == 1 && type.equals("keyDown") ? Map.of("text", typed) : Map.of();
            Map<String, Object> event = new HashMap<>(text);
            event.putAll(Map.of("type", type, "key", key));
            call("Input.dispatchKeyEvent", event);
        }
        evaluate("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(() => resolve(0))))");
    }

    /** Clicks with the mouse at the centre of the first element that {@code selector} finds, whatever lies on top. */
    public void click(String selector) throws IOException, InterruptedException {
        JsonNode box = evaluate(
                "document.querySelector(" + JSON.writeValueAsString(selector) + ").getBoundingClientRect().toJSON()");
        double x = box.path("x").asDouble() + box.path("width").asDouble() / 2;
        double y = box.path("y").asDouble() + box.path("height").asDouble() / 2;
        for (String type : List.of("mousePressed", "mouseReleased")) {
            call("Input.dispatchMouseEvent", Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 1));
        }
    }

    /** Sets the size of the page in pixels, and the user's preference for animations. */
    public void emulate(int width, int height, boolean reducesMotion) throws IOException, InterruptedException {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        Map<String, String> motion =
                Map.of("name", "prefers-reduced-motion", "value", reducesMotion ? "reduce" : "no-preference");
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(motion)));
    }

    /** Everything that pages have written to the console, and all exceptions in their scripts. */
    public List<String> consoleMessages() {
        return consoleMessages;
    }

    /** The URLs that pages have requested. */
    public List<String> requestedUrls() {
        return requestedUrls;
    }

    @Override
    public void close() {
        connection.abort();
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join()
                .destroyForcibly();
        // They can outlive the browser, and write to the profile while the test deletes it.
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
