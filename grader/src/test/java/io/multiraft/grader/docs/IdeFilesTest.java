// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.GraderSources.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Checks the run configurations of IntelliJ IDEA and VS Code for the commands that students need most. These files are
 * generated from the list of steps. With {@code -Dhandouts=update}, the test writes them.
 */
class IdeFilesTest {

    /** A command that an IDE offers. */
    private record IdeCommand(String name, String arguments) {}

    private static List<IdeCommand> commands() {
        return Stream.concat(
                        Stream.of(new IdeCommand("Watch the current step", "watch")),
                        LabStep.REQUIRED.stream()
                                .map(step -> new IdeCommand("Grade " + step.name(), "grade " + step.name())))
                .toList();
    }

    /** A line for the terminal of the IDE, so that it also works in PowerShell, where there is no {@code /bin/sh}. */
    private static String runConfiguration(IdeCommand command) {
        return """
                <component name="ProjectRunConfigurationManager">
                  <configuration default="false" name="%s" type="ShConfigurationType">
                    <option name="SCRIPT_TEXT" value="./lab %s" />
                    <option name="INDEPENDENT_SCRIPT_PATH" value="true" />
                    <option name="SCRIPT_PATH" value="" />
                    <option name="SCRIPT_OPTIONS" value="" />
                    <option name="INDEPENDENT_SCRIPT_WORKING_DIRECTORY" value="true" />
                    <option name="SCRIPT_WORKING_DIRECTORY" value="$PROJECT_DIR$" />
                    <option name="INDEPENDENT_INTERPRETER_PATH" value="true" />
                    <option name="INTERPRETER_PATH" value="" />
                    <option name="INTERPRETER_OPTIONS" value="" />
                    <option name="EXECUTE_IN_TERMINAL" value="true" />
                    <option name="EXECUTE_SCRIPT_FILE" value="false" />
                    <envs />
                    <method v="2" />
                  </configuration>
                </component>
                """.formatted(command.name(), command.arguments());
    }

    private static final String DEBUGGER_CONFIGURATION = """
            <component name="ProjectRunConfigurationManager">
              <configuration default="false" name="Attach to lab" type="Remote">
                <option name="USE_SOCKET_TRANSPORT" value="true" />
                <option name="SERVER_MODE" value="false" />
                <option name="SHMEM_ADDRESS" />
                <option name="HOST" value="localhost" />
                <option name="PORT" value="5005" />
                <option name="AUTO_RESTART" value="false" />
                <method v="2" />
              </configuration>
            </component>
            """;

    private static final String LAUNCH_JSON = """
            {
              "version": "0.2.0",
              "configurations": [
                {"name": "Attach to lab", "type": "java", "request": "attach", "hostName": "localhost", "port": 5005}
              ]
            }
            """;

    private static String tasksJson() {
        return commands().stream()
                .map(command -> """
                            {"label": "%s", "type": "shell", "command": "./lab %s", "windows": {"command": ".\\\\lab.cmd %2$s"}, "problemMatcher": []}""".formatted(command.name(), command.arguments()))
                .collect(Collectors.joining(
                        ",\n    ", "{\n  \"version\": \"2.0.0\",\n  \"tasks\": [\n    ", "\n  ]\n}\n"));
    }

    static Stream<Map.Entry<String, String>> files() {
        return Stream.concat(
                commands().stream()
                        .map(command -> Map.entry(".run/" + command.name() + ".run.xml", runConfiguration(command))),
                Stream.of(
                        Map.entry(".run/Attach to lab.run.xml", DEBUGGER_CONFIGURATION),
                        Map.entry(".vscode/launch.json", LAUNCH_JSON),
                        Map.entry(".vscode/tasks.json", tasksJson())));
    }

    @ParameterizedTest
    @MethodSource("files")
    void eachFileIsUpToDate(Map.Entry<String, String> expected) {
        GraderSources.assertIsUpToDate(HOME.resolve(expected.getKey()), expected.getValue());
    }

    @Test
    void thereAreNoOtherRunConfigurations() {
        assertThat(FileAccess.list(HOME.resolve(".run")))
                .map(file -> ".run/" + file.getFileName())
                .isSubsetOf(files().map(Map.Entry::getKey).toList());
    }

    @Test
    void theFilesOfVsCodeAreValidJson() {
        assertThat(Json.parse(tasksJson(), JsonNode.class).get("tasks"))
                .hasSize(commands().size());
        assertThat(Json.parse(LAUNCH_JSON, JsonNode.class).get("configurations"))
                .hasSize(1);
    }
}
