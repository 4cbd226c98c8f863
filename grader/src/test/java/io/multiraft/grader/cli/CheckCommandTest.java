// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.files.FileAccess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CheckCommandTest {
    private static final String CALL = "{:process 0, :type :invoke, :f :get, :key \"a\", :value nil}\n";
    private static final String LINEARIZABLE = CALL + "{:process 0, :type :ok, :f :get, :key \"a\", :value nil}\n";
    private static final String NOT_LINEARIZABLE =
            CALL + "{:process 0, :type :ok, :f :get, :key \"a\", :value \"1\"}\n";

    private static final String LIST_APPEND = """
            {:process 0, :type :invoke, :value [[:append :x 12]]} ; a comment
            #jepsen.history.Op{:type :ok :process 0
              :value [[:append :x 12]]}
            {:process :nemesis, :type :info, :value #{"n1 };" #object[Thread 0x1f]}}
            {:process 1, :type :invoke, :value [[:r :x nil] #_[:r :y nil]]}
            {:process 1, :type :ok, :value [[:r :x [12]]]}
            """;

    @TempDir
    private Path folder;

    private LabCommand check(String... options) {
        return LabCommand.lab("check", ObjectArrays.concat(folder.toString(), options));
    }

    private void writeTable(String... rows) throws IOException {
        Files.writeString(
                folder.resolve("verdicts.tsv"),
                "file\tmodel\tverdict\tops\tsteps\n" + String.join("\n", rows).replace(' ', '\t'));
    }

    @Test
    void exitsWith0IfAllVerdictsMatch() throws IOException {
        Files.writeString(folder.resolve("a.txt"), LINEARIZABLE);
        Files.writeString(folder.resolve("b.txt"), NOT_LINEARIZABLE);
        writeTable("a.txt kv Ok 1 1", "b.txt kv Illegal 1 1");
        LabCommand result = check("--explain");
        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).isEmpty();
        assertThat(result.out())
                .contains("2 of 2 verdicts are as expected", "a can only have been absent at that point", "at line 1");
        assertThat(check("--pruned").exitCode()).isZero();
    }

    @Test
    void exitsWith1AndListsTheVerdictsThatDiffer() throws IOException {
        Files.writeString(folder.resolve("a.txt"), LINEARIZABLE);
        Files.writeString(folder.resolve("b.txt"), NOT_LINEARIZABLE);
        writeTable("a.txt kv Ok 2 1", "b.txt kv Ok 1 1");
        LabCommand result = check();
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out())
                .contains("0 of 2 verdicts", "WRONG NUMBER OF OPERATIONS", "DIFFERS", "different: a.txt, b.txt");
    }

    @Test
    void anUndecidedHistoryCountsAsDifferent() throws IOException {
        Files.writeString(folder.resolve("a.txt"), LINEARIZABLE + LINEARIZABLE + LINEARIZABLE);
        writeTable("a.txt kv Ok 3 3");
        assertThat(check("--max-steps", "2").exitCode()).isEqualTo(1);
        assertThat(check("--max-steps", "2").out()).contains("undecided");
        assertThat(check("--max-steps", "3").exitCode()).isZero();
    }

    @Test
    void invalidInputExitsWith2AndPrintsOneLine() throws IOException {
        assertFails("verdicts.tsv; choose a folder");
        writeTable("a.txt kv Ok 1");
        assertFails("verdicts.tsv:2: a row must have five columns");
        Files.writeString(folder.resolve("a.txt"), LINEARIZABLE);
        writeTable("a.txt kv Ok 1 1", "b.txt kv Ok 1 1");
        assertFails("there is no file " + folder.resolve("b.txt"));
        writeTable("a.txt kv Ok 1 1", ". kv Ok 1 1");
        assertFails("but verdicts.tsv lists it");
        Files.writeString(folder.resolve("b.txt"), LINEARIZABLE + "?\n");
        writeTable("a.txt kv Ok 1 1", "b.txt kv Ok 1 1");
        assertFails("b.txt:3: this line does not match the format");
        writeTable("a.txt zookeeper Ok 1 1");
        assertFails("unknown model zookeeper");
        writeTable("a.txt kv Ok 1 1");
        assertFails("--max-steps must be at least 1", "--max-steps", "0");
        FileAccess.deleteFolder(folder);
        assertFails("there is no folder");
    }

    @Test
    void checksTransactionsInSubfoldersWithAndWithoutATable() throws IOException {
        Files.writeString(folder.resolve("good.edn"), "[" + LIST_APPEND + "]");
        Path packed = Files.createDirectory(folder.resolve("sub")).resolve("stale.edn.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            out.write(LIST_APPEND.replace("[12]", "[]").getBytes(StandardCharsets.UTF_8));
        }
        Path page = folder.resolve("page.html");
        LabCommand result = check("--explain", "--html", page.toString());
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).contains("strictly serializable: 1 of 2", "Stale read", "T2 begins at line 5");
        assertThat(page).content().contains("Not strictly serializable");
        Files.writeString(
                folder.resolve("verdicts.tsv"),
                "file\tstrict_serializable\ngood.edn\tvalid\nsub/stale.edn.gz\tinvalid");
        assertThat(check().exitCode()).isZero();
        Files.writeString(folder.resolve("good.edn"), LIST_APPEND.replaceFirst(":ok", ":fail"));
        assertThat(check("--explain").out()).contains("Aborted read", "different: good.edn");
        Files.writeString(packed, LIST_APPEND);
        assertFails("cannot unpack");
    }

    static Stream<Arguments> damagedHistories() {
        return Stream.of(
                Arguments.of("contains no transactions", ""),
                Arguments.of("a.edn:7: an event must be a complete", LIST_APPEND + "{:process 1"),
                Arguments.of("a.edn:1: an event must be a complete", "{".repeat(9_999)),
                Arguments.of("a.edn:1: :value must be", LIST_APPEND.replace(":append", ":w")),
                Arguments.of("a.edn:6: process 1 returns from", LIST_APPEND.replace(":x [12]", ":y [12]")),
                Arguments.of("a.edn:2: process 0 calls", LIST_APPEND.replace(":ok", ":invoke")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("damagedHistories")
    void aDamagedListAppendHistoryIsRefusedWithItsLine(String message, String history) throws IOException {
        Files.writeString(folder.resolve("a.edn"), history);
        assertFails(message);
    }

    private void assertFails(String message, String... options) {
        LabCommand result = check(options);
        assertThat(result.errorLine(2)).startsWith("lab: ").contains(message);
        assertThat(result.out()).isEmpty();
    }

    @Test
    void writesDiagramsOfViolations() throws IOException {
        Files.writeString(folder.resolve("a.txt"), NOT_LINEARIZABLE);
        Files.writeString(folder.resolve("b.txt"), NOT_LINEARIZABLE);
        writeTable("a.txt kv Illegal 1 1", "b.txt kv Illegal 1 1");
        Path page = folder.resolve("new/diagram.html");
        assertThat(check("--html", page.toString()).out()).contains("name a folder instead to get all 2");
        assertThat(page).content().contains("<title>a.txt: Not linearizable</title>");
        Path pages = folder.resolve("pages");
        assertThat(check("--html", pages.toString()).out()).contains("wrote 2 diagrams");
        assertThat(pages.resolve("b.txt.html")).exists();
        assertFails(
                "cannot create the folder",
                "--html",
                folder.resolve("a.txt/page.html").toString());
    }
}
