// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.multiraft.grader.launcher.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key or value that looks like an option. A command that is accepted gets as far as to find that there is no cluster. */
class KvArgumentsTest {
    private final InputStream standardInput = System.in;

    @TempDir
    private Path empty;

    @BeforeEach
    void emptyTheInput() {
        System.setIn(new ByteArrayInputStream(new byte[0]));
    }

    @AfterEach
    void restoreTheInput() {
        System.setIn(standardInput);
    }

    private LabCommand kv(String command) {
        return LabCommand.run(wordsOf(command).toArray(String[]::new));
    }

    private List<String> wordsOf(String command) {
        List<String> words = new ArrayList<>(Splitter.on(' ').splitToList("kv " + command));
        words.addAll(2, List.of("--data", empty.toString()));
        return words;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put k -hello",
                "put k -h",
                "put k -V",
                "put k --help",
                "put k --help=false",
                "put -h v",
                "put k --timeout",
                "append k --version",
                "put k --",
                "append k --",
                "put k v --",
                "txn put k v --",
                "get -Vk",
                "get --raw",
                "delete -h",
                "txn put a -h",
                "txn put a --timeout=5 get b",
                "export -hosts.jsonl"
            })
    void itIsRefusedWithTheAdviceToEndTheOptions(String command) {
        LabCommand refused = kv(command);
        assertThat(refused.exitCode()).isEqualTo(ExitCode.CANNOT_START);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("then --, and then").hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put -- k -h",
                "put k -- --timeout=5",
                "put -- -h",
                "put -- k --",
                "put k -5",
                "put k -",
                "put k v --timeout=5",
                "put k --timeout=5",
                "get --raw -- --raw",
                "txn -- put a -V"
            })
    void whatIsUnambiguousIsAccepted(String command) {
        assertThat(kv(command).err()).contains("there is no cluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k --lang=en", "append --timeout=5 v", "put k --lang", "put -- v"})
    @EnabledOnOs(OS.LINUX)
    @Tag("ci")
    void anOptionInPlaceOfTheValueIsRefusedIfThereIsNoInput(String command) throws Exception {
        List<String> withoutInput = List.of("sh", "-c", "exec \"$@\" </dev/null", "sh");
        try (LabProcess process = LabProcess.start(withoutInput, List.of(), wordsOf(command))) {
            assertThat(process.errorLine(ExitCode.CANNOT_START)).contains("then --, and then");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv put -h", "kv get --help", "kv txn -h --lang en"})
    void theHelpIsShownIfNothingElseIsGivenAndExplainsTheEndOfTheOptions(String command) {
        assertThat(LabCommand.outputOf(command)).containsIgnoringWhitespaces("and then -- before");
    }
}
