// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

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

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            put c1 k order#1                    | c1/k/order#1
            put c1 k order#1 # why              | c1/k/order#1
            put c1 k v# it's my first write     | c1/k/v
            txn c1 put k a#1, get m#then read   | c1/put/k/a#1/get/m
            txn c1 put k a#1, get m;            | c1/put/k/a#1/get/m
            timeout n1#why                      | n1
            put c1 k "Hello, #1"# why           | c1/k/Hello, #1
            put c1 'a b' it's                   | c1/a b/it's
            put c1 键 “你好，世界”              | c1/键/你好，世界
            put c1，k，你好                     | c1/k/你好
            put c1 to a->b                      | c1/to/a->b
            partition n1, n2、n3                | n1/n2/n3
            partition {n1,"N2"}                 | n1/n2
            deliver n1 -> n2                    | n1/n2
            drop g1-1->g2-1: Pull reply 2       | g1-1/g2-1/pullreply/2
            hold n1→n2                          | n1/n2
            deliver from n1 to n2               | n1/n2
            move admin 1 => 2                   | admin/1/2
            run 1s                              | 1000
            run 1.5 seconds                     | 1500
            run 1,000 ms                        | 1000
            run ２秒                            | 2000
            """)
    void aLineMeansWhatItsWriterHasMeant(String line, String arguments) {
        assertThat(new RunFile(line).actions().get(0).arguments()).containsExactly(arguments.split("/", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            put c1 k hello world | in quotes if it contains a blank
            put c1 k 1,000       | a comma
            put c1 k #1          | begins a comment
            put c1 k "hello      | A quote is not closed
            run 1min             | For more than 10 s
            run 1.000            | whole number of milliseconds
            run 1,5s             | as in 1.5s
            """)
    void anAmbiguousLineIsRefusedWithItsCause(String line, String cause) {
        assertThatThrownBy(() -> new RunFile(line)).hasMessageContaining(cause);
    }
}
