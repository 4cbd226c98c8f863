// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code ./lab bench scale} in the simulation. The runs are short, because their results follow from the seed. */
@Tag("release")
class ScaleTest {
    private static final String UNIFORM =
            "--experiments=uniform --groups=1,4 --buckets=16 --clients=16 --commands=300 --disk-rate=1000";
    private static final String JOIN = "--experiments=join --clients=16 --disk-rate=500";

    @TempDir
    private Path folder;

    private LabCommand run(String options, String... more) {
        return lab("bench scale " + options, ObjectArrays.concat("--out=" + folder, more));
    }

    private JsonNode report(String options, String... more) {
        String json = run(options + " --json --impl=reference", more)
                .expect(ExitCode.OK)
                .out();
        return Json.parse(json, JsonNode.class);
    }

    /** The option that replaces {@code layer} by a copy of the reference with one change. */
    private String variant(Layer layer, String correct, String wrong) {
        SampleFiles.writeSolved(folder, layer.lab(), correct, wrong);
        return "--" + layer.label() + "=" + folder;
    }

    private static long slicesWithoutResults(JsonNode buckets) {
        return buckets.findValues("opsPerSecond").stream()
                .filter(rate -> rate.asLong() == 0)
                .count();
    }

    @Test
    void throughputGrowsWithTheGroupsUnlessAllKeysGoToOneOfThem() {
        JsonNode reference = report(UNIFORM);
        assertThat(reference.at("/runs/1/speedUp").asDouble()).isBetween(3.3, 4.3);

        JsonNode oneGroup = report(
                UNIFORM,
                variant(Layer.CONFIG, "return owners;", "return Collections.nCopies(owners.size(), owners.get(0));"));
        assertThat(oneGroup.at("/runs/1/speedUp").asDouble()).isBetween(0.9, 1.2);
        assertThat(oneGroup.at("/runs/1/busiestGroupShare").asDouble()).isOne();
    }

    @Test
    void otherBucketsHaveNoGapUnlessTheyAreStoppedDuringATransfer() {
        JsonNode reference = report(JOIN).get("join");
        assertThat(slicesWithoutResults(reference.get("moving"))).isGreaterThan(3);
        assertThat(slicesWithoutResults(reference.get("other"))).isLessThan(2);

        JsonNode stopping = report(
                        JOIN,
                        variant(
                                Layer.SHARD,
                                "return bucket(id).is(BucketStatus.SERVING);",
                                "return bucket(id).is(BucketStatus.SERVING) && bucketsToPull().isEmpty()"
                                        + " && buckets().noneMatch(each -> each.is(BucketStatus.FROZEN));"))
                .get("join");
        assertThat(slicesWithoutResults(stopping.get("other"))).isGreaterThan(5);
    }

    @Test
    void movesAndSpreadLeadersHelpAndThePageShowsIt() {
        String options = "--experiments=skewed,shared --groups=3 --buckets=12 --clients=16 --commands=100";
        JsonNode report = report(options);
        assertThat(report.at("/skewed/afterMoves/0/busiestGroupShare").asDouble())
                .isLessThan(report.at("/skewed/runs/0/busiestGroupShare").asDouble())
                .isGreaterThanOrEqualTo(report.at("/skewed/hottestBucketShare").asDouble());
        assertThat(report.at("/shared/crowded/0/bottleneck/leaders").asInt()).isEqualTo(3);
        assertThat(report.at("/shared/spread/0/opsPerSecond").asLong())
                .isGreaterThan(report.at("/shared/crowded/0/opsPerSecond").asLong());

        Path file = folder.resolve("again.json");
        assertThat(run(options, "--impl=reference", "--json=" + file).out()).contains("2. Skewed keys", "scale.html");
        assertThat(Json.read(file, JsonNode.class)).isEqualTo(report);
        assertThat(FileAccess.read(folder.resolve("scale.html")))
                .contains(FileAccess.read(folder.resolve("scale-shared.svg")))
                .doesNotContain("NaN", "src=", "href=");
    }

    @Test
    void aStoreThatLosesItsValuesGetsNoResult() {
        LabCommand command = run(
                UNIFORM + " --json --impl=reference",
                variant(
                        Layer.SHARD,
                        "store.read(get, new BucketReader(state, bucket))",
                        "store.read(get, new BucketReader(state, bucket + 1))"));
        assertThat(command.exitCode()).isOne();
        assertThat(command.err()).contains("not linearizable");
        assertThat(Json.parse(command.out(), JsonNode.class).get("runs")).isEmpty();
    }

    @Test
    void unwrittenCodeIsNamedByItsStep() {
        LabCommand command = run(
                UNIFORM + " --impl=reference",
                variant(
                        Layer.CONFIG,
                        "return owners;",
                        "throw new io.multiraft.node.TodoException(\"3A\", \"balance\");"));
        assertThat(command.exitCode()).isOne();
        assertThat(command.out()).isEmpty();
        assertThat(command.err()).contains("./lab grade 3A");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --groups=1,0                 | between 1 and 128
            --groups=,                   | at least one value
            --groups=many                | many
            --groups=16 --buckets=10     | --buckets 16 or more
            --real --groups=64           | between 1 and 8
            --real --experiments=shared  | without --real
            --real --clients=64          | too slow
            --commands=2000000000        | --commands must be between
            --json=.                     | cannot write
            """)
    void badOptionsAreRefusedInOneLine(String options, String advice) {
        assertThat(run(options, "--impl=reference").errorLine(2)).contains(advice);
    }
}
