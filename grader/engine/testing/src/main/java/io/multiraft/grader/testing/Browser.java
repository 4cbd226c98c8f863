// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import tools.jackson.databind.JsonNode;

/** A headless Chromium, and its first tab. */
public final class Browser extends Tab {
    private static final Pattern PORT = Pattern.compile("DevTools listening on ws://127\\.0\\.0\\.1:(\\d+)/");

    private final Process process;
    private final URI address;

    private Browser(Process process, URI address) throws IOException, InterruptedException {
        super(createTab(address));
        this.process = process;
        this.address = address;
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
                        "--disable-quic",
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
                return new Browser(process, URI.create("http://127.0.0.1:" + port.group(1)));
            }
        }
        throw new IOException("the browser has ended with exit code " + process.waitFor());
    }

    /** Reads and ignores the rest of the output. Otherwise, the browser would block when the pipe is full. */
    private static void discard(BufferedReader output) {
        Thread.ofPlatform()
                .daemon()
                .name("browser output")
                .start(() -> output.lines().forEach(line -> {}));
    }

    /** Opens another tab, in front of the others. The caller closes it. */
    public Tab newTab() throws IOException, InterruptedException {
        return new Tab(createTab(address));
    }

    private static URI createTab(URI browser) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(browser.resolve("/json/new?about:blank"))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        JsonNode tab = DevTools.JSON.readTree(HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body());
        return URI.create(tab.path("webSocketDebuggerUrl").asString());
    }

    @Override
    public void close() {
        try {
            super.close();
        } finally {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroy();
            process.onExit()
                    .completeOnTimeout(process, DevTools.TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly();
            // They can outlive the browser, and write to the profile while the test deletes it.
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
