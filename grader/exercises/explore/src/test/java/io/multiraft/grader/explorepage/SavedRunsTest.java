// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explorepage;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.runfile.RunFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Two commands on the same file, with two tabs each, get a random sequence of requests. */
@Tag("ci")
class SavedRunsTest {
    private static final int REQUESTS = 400;
    private static final Player PLAYER = new LocalPlayer();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** In the puzzle, these lines are a solution, with the last two in either order. */
    private static final List<String> LINES =
            List.of("timeout n1", "timeout n2", "deliver n1 n3", "deliver n2 n3", "deliver n3 n1", "deliver n3 n2");

    @TempDir
    Path folder;

    private final List<Command> commands = new ArrayList<>();
    private final Set<String> savedRuns = new HashSet<>();
    private final Set<String> seen = new HashSet<>();
    private Random random;
    private String header;

    /** A running {@code ./lab explore}, and the state that each of its tabs shows. */
    private final class Command {
        final RunSession session = session(
                Files.exists(file())
                        ? OpenRun.read(file())
                        : new OpenRun(file(), new RunFile(header), Optional.empty()));
        final ExplorePage page = new ExplorePage(session, 0);
        final Map<Integer, JsonNode> tabs = new HashMap<>();

        JsonNode send(int tab, String path, HttpRequest.Builder request) throws IOException, InterruptedException {
            URI address = page.address();
            request.uri(address.resolve(path)).header("Authorization", "Bearer " + address.getFragment());
            JsonNode reply = Json.parse(
                    HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString())
                            .body(),
                    JsonNode.class);
            tabs.put(tab, reply.required("state"));
            return reply;
        }
    }

    private static RunSession session(OpenRun run) {
        return new RunSession(LabHome.path(), ImplementationChoice.all("reference"), PLAYER, run);
    }

    private Path file() {
        return folder.resolve("my.run");
    }

    @AfterEach
    void stopCommands() {
        commands.forEach(command -> command.page.close());
    }

    @ParameterizedTest
    @CsvSource({"system raft, 1", "system raft, 2", "puzzle two-votes, 3", "puzzle two-votes, 4"})
    void noSequenceOfActionsUndosSavesAndReloadsLosesASavedRun(String header, long seed) throws Exception {
        this.header = header;
        random = new Random(seed);
        commands.addAll(List.of(new Command(), new Command()));

        for (int i = 0; i < REQUESTS; i++) {
            Map<Path, String> before = files();
            takeStep(random.nextInt(4) == 0 ? 1 : 0, random.nextInt(8) == 0 ? 1 : 0);
            if (!files().equals(before)) {
                checkFiles();
            }
        }

        assertThat(seen).contains("stale", "refused", "restart", "second copy");
        assertThat(seen.contains("solved")).isEqualTo(header.startsWith("puzzle"));
    }

    private void takeStep(int number, int tab) throws IOException, InterruptedException {
        Command command = commands.get(number);
        int choice = random.nextInt(40);
        if (choice == 0) {
            command.page.close();
            commands.set(number, new Command());
            seen.add("restart");
        } else if (choice < 4 || !command.tabs.containsKey(tab)) {
            command.send(tab, "/api/view", HttpRequest.newBuilder());
        } else {
            act(command, tab);
        }
    }

    private void act(Command command, int tab) throws IOException, InterruptedException {
        JsonNode shown = command.tabs.get(tab);
        Map<String, Object> action =
                new HashMap<>(randomAction(shown.at("/view/position/steps").size()));
        action.put("run", shown.at("/revision/run"));
        action.put("version", shown.at("/revision/version"));
        RunSession.Revision revision = command.session.revision();
        Map<Path, String> files = files();

        JsonNode reply = command.send(
                tab,
                "/api/action",
                HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(Json.toSingleLine(action))));

        boolean isStale = shown.at("/revision/version").asLong() != revision.version();
        assertThat(reply.path("isStale").asBoolean()).isEqualTo(isStale);
        if (isStale || !reply.path("ok").asBoolean()) {
            seen.add(isStale ? "stale" : "refused");
            assertThat(command.session.revision()).isEqualTo(revision);
            assertThat(files()).isEqualTo(files);
        } else if (action.get("action").equals("save")) {
            assertThat(reply.at("/state/saved/content").asString()).isEqualTo("this-run");
        }
    }

    private Map<String, Object> randomAction(int performed) {
        return switch (random.nextInt(10)) {
            case 0, 1 -> Map.of("action", "save");
            case 2 -> Map.of("action", "go-to", "count", performed - 1);
            case 3 -> Map.of("action", "go-to", "count", random.nextInt(performed + 2));
            case 4 -> Map.of("action", "compare", "both", random.nextInt(4) == 0);
            case 5 -> add(performed, performed ^ 1);
            case 6 -> add(performed, performed < 4 ? performed : 4 + random.nextInt(2));
            default -> add(performed, performed < 4 ? performed : random.nextInt(LINES.size()));
        };
    }

    private static Map<String, Object> add(int performed, int line) {
        return Map.of("action", "add", "after", performed, "line", LINES.get(line % LINES.size()));
    }

    private Map<Path, String> files() {
        return FileAccess.filesIn(folder).stream().collect(Collectors.toMap(file -> file, FileAccess::read));
    }

    private void checkFiles() {
        Map<Path, String> files = files();
        savedRuns.add(files.get(file()));
        assertThat(savedRuns)
                .allSatisfy(run -> assertThat(files.values()).anyMatch(content -> content.startsWith(run)));
        if (files.size() > 2) {
            seen.add("second copy");
        }
        if (header.startsWith("puzzle")) {
            boolean isSolved = session(OpenRun.read(file())).view().task().lesson() != null;
            assertThat(isSolved || !seen.contains("solved"))
                    .as("a solved puzzle stays solved")
                    .isTrue();
            if (isSolved) {
                seen.add("solved");
            }
        }
    }
}
