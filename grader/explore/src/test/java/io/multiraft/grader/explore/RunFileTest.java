// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.files.FileAccess;
import java.nio.charset.Charset;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RunFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void caseBlanksCommentsLineEndsAndTheByteOrderMarkDoNotMatter(String encoding, @TempDir Path folder) {
        String text = "\uFEFFSYSTEM KV 5\r\n\r\n# 注释\r\n  Timeout\tN1 # why\r\nPUT\u3000ｃ１\u00a0K  V";
        FileAccess.write(folder.resolve("a.run"), text.getBytes(Charset.forName(encoding)));

        RunFile run = RunFile.read(folder.resolve("a.run"));

        assertThat(run.hasActionsOf(new RunFile("timeout n1\nput c1 k v"))).isTrue();
        assertThat(run.actions()).map(Line::number).containsExactly(4, 5);
        assertThat(run.system()).isEqualTo(SystemKind.KV);
        assertThat(run.servers()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            heal;;delivr n1 n2      | line 3: "delivr" is not known here (did you mean deliver?)
            system shardd           | line 1: "shardd" is not known here (did you mean sharded?)
            system raft 8           | line 1: Write this line as: system
            deliver n1              | line 1: Write this line as: deliver FROM TO
            drop n1 n2 0            | line 1: Write this line as: drop FROM TO
            run 99999999999         | line 1: Write this line as: run [1..10000]
            heal;system kv          | line 2: Only the first line
            puzzle a;system raft 1  | line 2: Only the first line
            """)
    void aWrongLineIsNamed(String lines, String message) {
        assertThatThrownBy(() -> new RunFile(lines.replace(';', '\n'))).hasMessageStartingWith(message);
    }

    @Test
    void theLengthIsLimited() {
        RunFile longest = new RunFile("heal\n".repeat(RunFile.MAX_ACTIONS));

        assertThatThrownBy(() -> longest.with("heal")).hasMessageStartingWith("line 1001: A run can have at most 1000");
        assertThatThrownBy(() -> new RunFile("#".repeat(100_001))).hasMessageContaining("100000 characters");
    }

    @ParameterizedTest
    @ValueSource(strings = {"heal", "puzzle other\nheal", "system kv\nheal"})
    void aRunCanGetAnotherStart(String text) {
        assertThat(new RunFile(text).startingLike(RunFile.ofPuzzle("a")).text()).isEqualTo("puzzle a\nheal\n");
    }

    @Test
    void anEditKeepsTheComments() {
        assertThat(new RunFile("# mine\nheal # first\ncrash n1\n")
                        .first(1)
                        .with("run")
                        .text())
                .isEqualTo("# mine\nheal # first\nrun\n");
    }
}
