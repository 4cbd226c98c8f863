// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.testing.Browser;
import io.multiraft.grader.testing.Polling;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.testing.Tab;
import io.multiraft.shard.Key2BucketID;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * The page of {@code ./lab cluster up} in Chromium, with real servers. The tests wait for what must eventually happen,
 * and do not depend on who wins an election.
 */
@Tag("ci")
class ClusterPageTest {
    private static final String KEY = "<img src=x>";
    private static final String VALUE = "</script><b>\"'&amp; {key}";

    /** What the page says about servers, buckets and the configuration, in the format of {@link #linesOfStatus}. */
    private static final String LINES_OF_PAGE = """
            [...document.querySelectorAll('.group:not(.outside) .server')].map((server) => [
              server.dataset.address,
              ...['b', '.role', '.term'].map((part) => server.querySelector(part).textContent),
              server.querySelector('.log').title,
              server.querySelector('.cell.applied small')?.textContent ?? 0,
            ].join(' | '))
            .concat([...document.querySelectorAll('.tile')].map((tile) =>
              `${tile.closest('.group').dataset.gid} | ${tile.textContent} | ${tile.classList[1]}`))
            .concat([...document.querySelectorAll('#versions tbody tr:first-child')].map((row) =>
              [...row.cells].map((cell) => cell.textContent).join(' | ')))""";

    @TempDir
    private static Path profile;

    @AutoClose
    private static Browser browser;

    @RegisterExtension
    private final RealServers servers = new RealServers();

    @TempDir
    private Path folder;

    private static void requireBrowser() throws IOException, InterruptedException {
        if (browser == null) {
            browser = Browser.start(profile);
        }
        browser.emulate(1280, 720, /* reducesMotion= */ true);
    }

    private String data() {
        return folder.resolve("cluster").toString();
    }

    private static URI open(LabProcess cluster) throws IOException, InterruptedException {
        URI address = URI.create(cluster.awaitLine("http://").replaceFirst(".*http://", "http://"));
        browser.open(address);
        browser.consoleMessages().clear(); // the page of another test has lost its cluster
        browser.requestedUrls().clear();
        return address;
    }

    @Test
    void theTourLosesNoWriteAndThePageAgreesWithTheStatus() throws Exception {
        requireBrowser();
        LabProcess cluster = servers.start("cluster up --port 0 --groups 1 --buckets 4", Path.of(data()));
        URI address = open(cluster);
        assertThat(browser.text("#tour h2")).isEqualTo("Tour 1/7: groups and logs");
        assertAgreesWithStatus();

        goToStep("key");
        assertThat(execute("put")).isEqualTo("The key \"" + KEY + "\" was stored with the value \"" + VALUE + "\".");
        int bucket = Key2BucketID.of(ByteString.copyFromUtf8(KEY), 4);
        assertThat(browser.text("#result .steps"))
                .matches("bucket " + bucket + " → group 1 → leader g1-\\d → index \\d+");
        assertThat(browser.text("#result code")).startsWith("./lab kv put '" + KEY + "' ");
        assertThat(browser.text(".tile.followed")).isEqualTo("" + bucket);

        goToStep("load");
        act("[data-action=load]");
        awaitWritesReadBack();

        goToStep("election");
        act("#speed :nth-child(2)");
        browser.await("#speed :nth-child(2)[aria-pressed=true]");
        act("[data-gid='1'] .leader [data-action=crash]");
        browser.await("[data-gid='1']:has(.down):has(.leader)");
        act("[data-action=restart]");
        browser.await("[data-gid='1']:not(:has(.down))");

        goToStep("partition");
        act("[data-gid='1'] .leader [data-action=cut-off]");
        browser.await("[data-gid='1']:has(.cut-off):has(.leader:not(.cut-off))");
        act("[data-action=reconnect]");

        goToStep("handover");
        act("[data-action=add-group]");
        act("[data-action=join]");
        browser.await("[data-gid='2'] .tile.serving ~ .tile.serving");

        goToStep("end");
        act("#speed :first-child");
        assertThat(act("[data-gid='2'] [data-action=transfer]"))
                .startsWith("The leadership has been transferred to g2-");
        assertThat(browser.text("#result code")).startsWith("./lab group transfer 127.0.0.1:");
        moveTheKeyAndLetGroup1Leave(bucket);
        awaitWritesReadBack();
        act("[data-action=load]");
        assertThat(browser.text("#load-counts")).endsWith(", 0 lost");
        assertThat(execute("get")).isEqualTo("The key \"" + KEY + "\" had the value \"" + VALUE + "\".");
        assertThat(outputOf("kv get --impl reference", KEY, "--data", data())).isEqualTo(VALUE + "\n");
        assertAgreesWithStatus();

        assertThat(browser.evaluate("document.querySelectorAll('img, #result .message *').length")
                        .asInt())
                .isZero();
        assertThat(browser.consoleMessages()).isEmpty();
        assertThat(List.copyOf(browser.requestedUrls()))
                .allMatch(url -> url.startsWith(address.resolve("/").toString()));
        assertThat(Json.read(Path.of(data(), "cluster.json"), JsonNode.class).get("groups"))
                .hasSize(2);
    }

    private static void moveTheKeyAndLetGroup1Leave(int bucket) throws Exception {
        browser.await("#groups:not(:has(.frozen, .pulling))");
        browser.click(".tile[data-bucket='" + bucket + "']");
        assertThat(act("[data-action=move]")).startsWith("Version 3: bucket " + bucket + " has been given to group ");
        browser.await("#arrows .handover");
        assertThat(act("[data-gid='1'] [data-action=leave]")).isEqualTo("Version 4: group 1 has left.");
        browser.await(".outside[data-gid='1']:not(:has(.tile))");
    }

    @Test
    void overlappingActionsOfTwoTabsKeepTheirOutcomesUntilTheClusterIsStopped() throws Exception {
        requireBrowser();
        browser.emulate(640, 720, /* reducesMotion= */ true);
        LabProcess cluster = servers.start("cluster up --port 0 --groups 1 --buckets 2", Path.of(data()));
        URI address = open(cluster);
        goToStep("key");
        act("[value=put]");

        browser.doubleClick("[data-gid='1'] .server:nth-child(1) [data-action=cut-off]");
        browser.await("[data-gid='1'] .cut-off");
        act("[data-gid='1'] .server:nth-child(2) [data-action=crash]");
        browser.await(".tile.unavailable + .tile.unavailable");
        assertThat(browser.text("[data-gid='1'] .availability")).isEqualTo("unavailable: no majority");
        browser.fill("[name=value]", "a   b");
        browser.press("Enter");
        browser.await("#result li.unknown");
        assertThat(browser.text("#result li.unknown"))
                .contains("Put \"greeting\" = \"a   b\"", "may still take effect", "Group 1 had no leader")
                .contains("g1-2 was down. g1-1 was cut off.")
                .doesNotContain("Put \"greeting\" = \"hello\"");
        assertThat(browser.isOnScreen("#result .message")).isTrue();

        // In slow motion, a client waits for 200 s.
        act("#speed :last-child");
        browser.click("[value=put]");
        browser.fill("[name=value]", "not written");
        browser.click("[name=key]");
        browser.press("Enter");
        browser.await("#result li.waiting + li.queued");
        try (Tab other = browser.newTab()) {
            other.open(address);
            assertThat(other.texts("#result :is(.waiting, .queued) .title"))
                    .containsExactly("Put \"greeting\" = \"a   b\"", "Get \"greeting\"");
            other.click("[data-action=reconnect]");
            other.click("[data-action=restart]");
            other.await("#groups:not(:has(.unavailable))");
            other.click("#speed :first-child");
        }
        browser.reload();
        awaitOutcomes(10);
        assertThat(browser.texts("#result .done .message"))
                .containsSubsequence(
                        "The key \"greeting\" had the value \"a   b\".",
                        "The key \"greeting\" was stored with the value \"a   b\".");
        assertThat(browser.texts("#result li")).hasSize(10);
        assertThat(browser.text("#tour h2")).startsWith("Tour 2/7");
        browser.back();
        browser.awaitTrue("document.body.dataset.tour === 'groups'");

        browser.doubleClick("[data-action=add-group]");
        awaitOutcomes(11);
        assertThat(browser.texts("#groups .group")).hasSize(2);

        browser.click("[name=value]");
        browser.call("Input.insertText", Map.of("text", "x".repeat(70_000))); // a paste
        awaitOutcomeOf("[value=put]");
        browser.reload();
        assertThat(browser.text("#result li.failed")).contains("Put greeting");

        cluster.terminate();
        browser.await("#problem:not(:empty)");
        assertThat(browser.text("#problem"))
                .startsWith("The cluster has been stopped")
                .endsWith("./lab cluster up --impl reference --data " + data());
        assertThat(browser.isOnScreen("#problem")).isTrue();
        assertThat(browser.texts(".server:is(.down, .leader), .tile.serving, #result .waiting"))
                .isEmpty();
        assertThat(browser.texts("#result li")).hasSize(12);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aGroupThatIsDownGetsNoBucketAndKeepsNoKeyOfTheLoadAfterTheNextStart() throws Exception {
        requireBrowser();
        Path data = folder.resolve("my cluster");
        LabProcess cluster = servers.start("cluster up --port 0 --replicas 1 --buckets 4", data);
        assertThat(cluster.awaitLine("kv put greeting")).endsWith("--data '" + data + "'");
        open(cluster);
        assertThat(browser.texts("#latency .key span")).containsExactly("median", "99th percentile");
        act("[data-action=load]");
        awaitWritesReadBack();
        act("[data-gid='2'] [data-action=crash]");
        act("[data-action=load]");

        browser.click("[data-gid='1'] .tile");
        awaitOutcomeOf("[data-action=move]");
        assertThat(browser.text("#result li.failed")).contains("group 2 would get buckets", "nothing was changed");
        browser.click("[data-gid='2'] .tile");
        awaitOutcomeOf("[data-action=move]");
        assertThat(browser.text("#result li.warning")).contains("Version 2", "(group 2)");

        browser.evaluate("Object.assign(document.querySelector('[name=value]'), {value: '\\ud83d'})"
                + ".dispatchEvent(new Event('input', {bubbles: true}))");
        awaitOutcomeOf("[value=put]");
        assertThat(browser.text("#result li.failed")).contains("nothing was sent");

        signal("-STOP", cluster);
        browser.click("[value=get]");
        browser.await("#result li.waiting");
        signal("-CONT", cluster);
        cluster.terminate();

        assertThat(servers.start("cluster up --groups 0", data).errorLine(2)).contains("has 2 groups");
        servers.up("--no-page", data);
        Polling polling = new Polling();
        while (!outputOf("kv keys --impl reference", "--data=" + data).isEmpty()) {
            polling.pause("keys of the load are left");
        }
    }

    private static void signal(String name, LabProcess process) throws Exception {
        new ProcessBuilder("kill", name, Long.toString(process.pid())).start().waitFor();
    }

    @Test
    void theLoadNamesAWriteThatTheStoreHasLost() throws Exception {
        requireBrowser();
        Path student = folder.resolve("student");
        SampleFiles.writeSolved(
                student,
                "lab2",
                text -> text.replace(
                        "state.put(key, value);", "if (state.get(key).isEmpty()) { state.put(key, value); }"));
        open(servers.start("cluster up --port 0 --groups 0 --replicas 1 --kv " + student, Path.of(data())));

        act("[data-action=load]");
        browser.await("#load-counts.failed");

        assertThat(browser.text("#load-problems"))
                .matches(
                        "The write of \"\\d+\" to \"page-load/.*\" was acknowledged, but a later read found \"\\d+\".");
        assertThat(act("[data-action=load]")).containsPattern("and found [1-9]\\d* lost");
    }

    @Test
    @Tag("release")
    void aStudentWhoHasOnlyFinishedLab1WatchesThatRaftInChinese() throws Exception {
        requireBrowser();
        String student = folder.resolve("student").toString();
        outputOf("skeleton --up-to 1D", student);
        try (LabProcess cluster =
                LabProcess.start("cluster up --raft-only --port 0 --lang zh", "--data", data(), "--impl", student)) {
            open(cluster);
            assertThat(browser.text("#tour h2")).isEqualTo("导览 1/6：分组和日志");
            assertThat(execute("put")).contains(KEY, "已写入");
            Polling polling = new Polling();
            // an election can make the server the leader first
            while (!browser.text("#result li.failed").contains("1F")) {
                polling.pause("no transfer has failed");
                awaitOutcomeOf("[data-action=transfer]");
            }

            for (int i = 0; i < 3; i++) {
                act("[data-action=crash]");
                browser.awaitTrue("document.querySelectorAll('.down').length > " + i);
            }
            for (int i = 2; i >= 0; i--) {
                act("[data-action=restart]");
                browser.awaitTrue("document.querySelectorAll('.down').length <= " + i);
            }
            assertThat(execute("get")).contains(VALUE);
            assertThat(browser.consoleMessages()).isEmpty();
            cluster.kill();
            browser.await("#problem:not(:empty)");
        }
    }

    @Test
    void withoutThePageNoAddressIsPrinted() throws Exception {
        LabProcess cluster = servers.start("cluster up --no-page --port 0 --groups 0 --replicas 1", Path.of(data()));
        cluster.awaitLine("./lab kv put");
        outputOf("kv put a 1 --impl reference --data", data());
        cluster.terminate();
        assertThat(cluster.out()).noneMatch(line -> line.contains("http://"));
    }

    @Test
    void aPagePortThatIsInUseIsReportedBeforeAnyServerStarts() throws IOException {
        try (ServerSocket used = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            LabCommand up =
                    lab("cluster up --impl reference --port 0 --page-port " + used.getLocalPort(), "--data", data());
            assertThat(up.errorLine(2)).contains("cannot serve the page on port " + used.getLocalPort());
            assertThat(Path.of(data())).doesNotExist();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--page-port 65536", "--page-port 0 --no-page", "--raft-only --groups 2"})
    void wrongOptionsGetOneLine(String options) {
        assertThat(lab("cluster up " + options, "--data", data()).errorLine(2))
                .startsWith("lab: " + options.substring(0, options.indexOf(' ')));
    }

    /** An election can happen at any time, so this compares until both agree. It reports the last difference. */
    private void assertAgreesWithStatus() throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        List<String> page = new ArrayList<>();
        List<String> status;
        do {
            JsonNode json = Json.parse(
                    lab("cluster status --json --wait 60 --data", data()).out(), JsonNode.class);
            status = linesOfStatus(json);
            page.clear();
            browser.evaluate(LINES_OF_PAGE).forEach(line -> page.add(line.asString()));
        } while (!Set.copyOf(page).equals(Set.copyOf(status)) && System.nanoTime() - deadline < 0);
        assertThat(page).hasSize(3 + 3 + 4 + 1).containsExactlyInAnyOrderElementsOf(status);
    }

    private static List<String> linesOfStatus(JsonNode status) {
        List<String> lines = new ArrayList<>();
        status.at("/configServers/servers").forEach(server -> lines.add(lineOf(server)));
        for (Map.Entry<String, JsonNode> group : status.path("groups").properties()) {
            group.getValue().at("/servers/servers").forEach(server -> lines.add(lineOf(server)));
            group.getValue()
                    .path("buckets")
                    .forEach(bucket -> lines.add(group.getKey() + " | " + bucket.path("bucket") + " | "
                            + bucket.path("status").asString()));
        }
        List<String> config = new ArrayList<>(List.of("version " + status.at("/config/Version")));
        status.at("/config/Buckets").forEach(gid -> config.add(gid.asString()));
        lines.add(String.join(" | ", config));
        return lines;
    }

    private static String lineOf(JsonNode server) {
        return "%s | %s | %s | term %s | last index %s, committed up to %s, applied up to %s | %7$s"
                .formatted(Stream.of("address", "server", "role", "term", "lastIndex", "commitIndex", "lastApplied")
                        .map(field -> server.path(field)
                                .asString()
                                .replace("config ", "cfg")
                                .replace("shard ", "g"))
                        .toArray());
    }

    /** Waits until the load has read back as many writes as it has acknowledged so far, and at least one. */
    private static void awaitWritesReadBack() throws Exception {
        String counts = "(document.getElementById('load-counts').textContent.match(/\\d+/g) ?? [0, 0])";
        browser.awaitTrue(counts + "[1] > " + browser.evaluate(counts + "[0]").asString());
    }

    private static void goToStep(String name) throws Exception {
        browser.click("#tour-next");
        assertThat(browser.evaluate("document.body.dataset.tour").asString()).isEqualTo(name);
    }

    /** Puts or gets the key, and returns the message of the page. */
    private static String execute(String operation) throws Exception {
        browser.fill("[name=key]", KEY);
        browser.fill("[name=value]", VALUE);
        return act("[value=" + operation + "]");
    }

    /** Clicks the button of an action that must succeed, and returns the message of the page. */
    private static String act(String selector) throws Exception {
        awaitOutcomeOf(selector);
        assertThat(browser.text("#result .status"))
                .as(browser.text("#result li"))
                .isIn("done", "完成");
        return browser.text("#result .message");
    }

    private static void awaitOutcomeOf(String selector) throws Exception {
        int before = browser.texts("#result li").size();
        browser.click(selector);
        awaitOutcomes(before + 1);
    }

    private static void awaitOutcomes(int count) throws Exception {
        browser.awaitTrue("document.querySelectorAll('#result li:not(.waiting, .queued)').length >= " + count);
    }
}
