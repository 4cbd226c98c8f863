// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckCommandTest {
    private static final String CALL = "{:process 0, :type :invoke, :f :get, :key \"a\", :value nil}\n";
    private static final String LINEARIZABLE = CALL + "{:process 0, :type :ok, :f :get, :key \"a\", :value nil}\n";
    private static final String NOT_LINEARIZABLE =
            CALL + "{:process 0, :type :ok, :f :get, :key \"a\", :value \"1\"}\n";

    @TempDir
    private Path folder;

    private record Result(int exit, String out, String err) {}

    private Result check(String... options) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        try {
            System.setOut(new PrintStream(outBytes, true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(errBytes, true, StandardCharsets.UTF_8));
            List<String> arguments = new ArrayList<>(List.of("check", folder.toString()));
            arguments.addAll(List.of(options));
            int exit = Lab.run(arguments.toArray(String[]::new));
            return new Result(
                    exit, outBytes.toString(StandardCharsets.UTF_8), errBytes.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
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
        Result result = check("--explain");
        assertThat(result.exit()).isZero();
        assertThat(result.err()).isEmpty();
        assertThat(result.out())
                .contains("2 of 2 verdicts are as expected", "a can only have been absent at that point", "at line 1");
        assertThat(check("--pruned").exit()).isZero();
    }

    @Test
    void exitsWith1AndListsTheVerdictsThatDiffer() throws IOException {
        Files.writeString(folder.resolve("a.txt"), LINEARIZABLE);
        Files.writeString(folder.resolve("b.txt"), NOT_LINEARIZABLE);
        writeTable("a.txt kv Ok 2 1", "b.txt kv Ok 1 1");
        Result result = check();
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.out())
                .contains("0 of 2 verdicts", "WRONG NUMBER OF OPERATIONS", "DIFFERS", "different: a.txt, b.txt");
    }

    @Test
    void anUndecidedHistoryCountsAsDifferent() throws IOException {
        Files.writeString(folder.resolve("a.txt"), LINEARIZABLE + LINEARIZABLE + LINEARIZABLE);
        writeTable("a.txt kv Ok 3 3");
        assertThat(check("--max-steps", "2").exit()).isEqualTo(1);
        assertThat(check("--max-steps", "2").out()).contains("undecided");
        assertThat(check("--max-steps", "3").exit()).isZero();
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
        Files.delete(folder.resolve("a.txt"));
        Files.delete(folder.resolve("b.txt"));
        Files.delete(folder.resolve("verdicts.tsv"));
        Files.delete(folder);
        assertFails("there is no folder");
    }

    private void assertFails(String message, String... options) {
        Result result = check(options);
        assertThat(result.exit()).as(message).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(result.err().lines())
                .singleElement()
                .asString()
                .startsWith("lab: ")
                .contains(message);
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
