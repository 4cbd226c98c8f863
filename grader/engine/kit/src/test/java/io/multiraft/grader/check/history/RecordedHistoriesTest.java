// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordedHistoriesTest {

    /** The header of verdicts.tsv. */
    private static final String HEADER = "file\tmodel\tverdict\tops\tsteps";

    @TempDir
    private Path folder;

    private static void assertExpectedVerdicts(Path histories, int minCount) throws IOException {
        RecordedHistories recorded = new RecordedHistories(histories);
        assertThat(recorded.expectedVerdicts())
                .hasSizeGreaterThanOrEqualTo(minCount)
                .allSatisfy(expected -> {
                    RecordedHistory<?, ?, ?> history = recorded.read(expected);
                    assertThat(history.operations()).hasSize(expected.operations());
                    for (Pruning pruning : Pruning.values()) {
                        assertThat(history.check(5_000_000, pruning))
                                .as("%s with %s", expected.file(), pruning)
                                .isInstanceOf(
                                        expected.verdict().equals("Ok")
                                                ? Verdict.Linearizable.class
                                                : Verdict.NotLinearizable.class);
                    }
                    if (expected.verdict().equals("Ok")) {
                        assertThat(history.check(5_000_000, Pruning.NONE).steps())
                                .isEqualTo(expected.steps());
                    }
                });
    }

    @Test
    void bundledHistoriesHaveTheExpectedVerdicts() throws IOException, URISyntaxException {
        assertExpectedVerdicts(
                Path.of(getClass().getResource("/histories/own/verdicts.tsv").toURI())
                        .getParent(),
                4);
    }

    /** One test for the folder that {@code -Dhistories=DIR} names. Such histories are not in the repository. */
    @TestFactory
    Stream<DynamicTest> externalHistoriesHaveTheExpectedVerdicts() {
        return Stream.ofNullable(System.getProperty("histories"))
                .map(histories ->
                        DynamicTest.dynamicTest(histories, () -> assertExpectedVerdicts(Path.of(histories), 50)));
    }

    private RecordedHistories historiesWithVerdictsFile(String... lines) throws IOException {
        Files.write(folder.resolve("verdicts.tsv"), List.of(lines));
        return new RecordedHistories(folder);
    }

    @Test
    void anInvalidFolderIsReported() throws IOException {
        assertThatThrownBy(new RecordedHistories(folder.resolve("nowhere"))::expectedVerdicts)
                .hasMessageContaining("there is no folder " + folder.resolve("nowhere"));
        assertThatThrownBy(new RecordedHistories(folder)::expectedVerdicts)
                .hasMessageContaining("verdicts.tsv; choose a folder");
        assertThatThrownBy(historiesWithVerdictsFile()::expectedVerdicts)
                .hasMessageContaining("verdicts.tsv:1: the first line must be the header");
        assertThatThrownBy(historiesWithVerdictsFile("a.txt\tkv\tOk\t1\t1")::expectedVerdicts)
                .hasMessageContaining("verdicts.tsv:1: the first line must be the header");
        assertThatThrownBy(historiesWithVerdictsFile(HEADER)::expectedVerdicts)
                .hasMessageContaining("lists no histories");
        assertThatThrownBy(historiesWithVerdictsFile(HEADER, " a.txt\tkv")::expectedVerdicts)
                .hasMessageContaining("verdicts.tsv:2: a row must have five columns");
        assertThatThrownBy(historiesWithVerdictsFile(HEADER, "a.txt\tkv\tFine\t1\t1")::expectedVerdicts)
                .hasMessageContainingAll("verdicts.tsv:2: ", "verdict (Ok, Illegal or");
        Files.write(folder.resolve("verdicts.tsv"), new byte[] {(byte) 0x81, '\n'});
        assertThatThrownBy(new RecordedHistories(folder)::expectedVerdicts).hasMessageContaining("is not in UTF-8");
    }

    @Test
    void aMissingHistoryFileIsReported() throws IOException {
        RecordedHistories recorded = historiesWithVerdictsFile(HEADER, "a.txt\tkv\tOk\t1\t1");
        assertThatThrownBy(() -> recorded.read(recorded.expectedVerdicts().get(0)))
                .hasMessageContaining("a.txt, but verdicts.tsv lists it");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "kv             | {:process 0, :type :ok, :f :get, :key \"a\", :value nil}    | 1: process 0 returns without a call",
                "kv             | nonsense                                                | 1: this line does not match the format",
                "kv             | {:process 0, :type :invoke, :f :get, :key \"a\", :value nil}\\n"
                        + "{:process 0, :type :ok, :f :get, :key \"b\", :value nil}     | 2: process 0 returns from an operation that it has not called",
                "kv             | {:process 0, :type :invoke, :f :get, :key \"a\", :value nil}\\n"
                        + "{:process 0, :type :invoke, :f :get, :key \"a\", :value nil} | 2: process 0 calls an operation before its previous one has returned",
                "kv-partitioned | {:process 0, :type :invoke, :f :delete, :key \"a\", :value nil} | 1: kv-partitioned does not support",
                "etcd-register-cas | INFO  jepsen.util - 0  :invoke :cas 3               | 1: a :cas needs two values",
                "etcd-register-cas | INFO  jepsen.util - 0  :invoke :write nil           | 1: the value does not match the operation",
                "zookeeper      | nonsense                                                | unknown model zookeeper",
            })
    void anInvalidLineIsReported(String model, String lines, String message) throws IOException {
        RecordedHistories recorded = historiesWithVerdictsFile(HEADER, "a.txt\t" + model + "\tOk\t1\t1");
        Files.writeString(folder.resolve("a.txt"), lines.replace("\\n", "\n"));
        assertThatThrownBy(() -> recorded.read(recorded.expectedVerdicts().get(0)))
                .hasMessageContaining("a.txt:" + (message.startsWith("unknown model") ? " " : "") + message);
    }
}
