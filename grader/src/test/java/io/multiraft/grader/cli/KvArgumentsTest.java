// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.RealServers.lab;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.launcher.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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
        int end = command.indexOf(' ');
        return lab(
                "kv " + command.substring(0, end) + " --data",
                (empty + "\0" + command.substring(end + 1).replace(' ', '\0')).split("\0"));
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
                "put k --timeout=5",
                "put --timeout=5 v",
                "put k --lang=en",
                "put k --",
                "append k --version",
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
                "put k -5",
                "put k -",
                "put k v --timeout=5",
                "put k --timeout 5",
                "get --raw -- --raw",
                "txn -- put a -V"
            })
    void whatIsUnambiguousIsAccepted(String command) {
        assertThat(kv(command).err()).contains("there is no cluster");
    }

    @Test
    void anOptionMayFollowTheKeyIfTheInputHasTheValue() {
        System.setIn(new ByteArrayInputStream(new byte[1]));
        assertThat(kv("put k --timeout=5").err()).contains("there is no cluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv put -h", "kv get --help", "kv txn -h --lang en"})
    void theHelpIsShownIfNothingElseIsGivenAndExplainsTheEndOfTheOptions(String command) {
        assertThat(RealServers.outputOf(command)).containsIgnoringWhitespaces("and then -- before");
    }
}
