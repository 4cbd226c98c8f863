// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.multiraft.config.Config;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.bench.Comparison;
import io.multiraft.grader.bench.LoadReport;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.cli.Lab;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.docs.GraderSources;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.live.LiveReport;
import io.multiraft.grader.live.LiveSchedule;
import io.multiraft.grader.mutants.MutantReport;
import io.multiraft.grader.mutants.VariantReport;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.scale.ScaleReport;
import io.multiraft.grader.testing.Releases;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Commands, options, exit codes, JSON keys, gRPC services, test names and kinds of failures stay. {@code public-names.txt}
 * lists those of the latest release and of today. With {@code -Dpublic=update}, new ones are added to it. A name is only
 * removed by hand, so that each break shows in a diff.
 *
 * <p>Each message that names a rule is added as a kind. The few other kinds, such as those of crashes, are added by hand.
 */
class PublicNamesTest {
    private static final Path FILE = Releases.HOME.resolve("grader/src/test/releases/public-names.txt");
    private static final String TEST = "test ";
    private static final String KIND = "kind ";

    private static final TestCatalogue CATALOGUE = new TestCatalogue();
    private static final SortedSet<String> TODAY = new TreeSet<>();
    private static final SortedSet<String> PROMISED = new TreeSet<>();

    @BeforeAll
    static void collectNames() throws Exception {
        PublicNames names = new PublicNames();
        names.addCommands(Lab.commandLine());
        names.addExitCodes(ExitCode.class);
        names.addJson("grade", GradeReport.class);
        names.addJson("mutants", MutantReport.class);
        names.addJson("variants", VariantReport.class);
        names.addJson("progress", StepProgress.class);
        names.addJson("class-result", SubmissionResult.class);
        names.addJson("bench", LoadReport.class);
        names.addJson("bench-against", Comparison.class);
        names.addJson("bench-scale", ScaleReport.class);
        names.addJson("live", LiveReport.class);
        names.addJson("live-schedule", LiveSchedule.class);
        names.addJson("group-status", StatusQuery.GroupStatus.class);
        names.addJson("cluster-status", ShardedStatusQuery.ClusterStatus.class);
        names.addJson("cluster-file", ClusterFile.class);
        names.addJson("config", Config.class);
        for (ServiceDescriptor service : List.of(
                RaftServiceGrpc.getServiceDescriptor(),
                StatusServiceGrpc.getServiceDescriptor(),
                GroupServiceGrpc.getServiceDescriptor(),
                KvServiceGrpc.getServiceDescriptor(),
                ConfigServiceGrpc.getServiceDescriptor(),
                ShardKvServiceGrpc.getServiceDescriptor())) {
            names.addService(((ProtoServiceDescriptorSupplier) service.getSchemaDescriptor()).getServiceDescriptor());
        }
        CATALOGUE.allWithChecks().stream()
                .filter(test -> !test.hidden())
                .forEach(test -> names.add("test", test.step(), test.name()));
        GraderSources.catalogue().forEach((key, entry) -> {
            if (!entry.rules().isEmpty()) {
                names.add("kind", key);
            }
        });
        TODAY.addAll(names.lines());

        PROMISED.addAll(Files.readAllLines(FILE));
        if ("update".equals(System.getProperty("public"))) {
            PROMISED.addAll(TODAY);
            Files.writeString(FILE, String.join("\n", PROMISED) + "\n");
        }
    }

    @Test
    void noPublicNameHasDisappeared() {
        assertThat(PROMISED.stream().filter(line -> !isOfTests(line) && !TODAY.contains(line)))
                .as("names that must keep working (docs/compatibility.md)")
                .isEmpty();
    }

    @Test
    void eachTestNameOfAReleaseSelectsOneTestOfItsStep() {
        List<String> tests =
                PROMISED.stream().filter(line -> line.startsWith(TEST)).toList();
        assertThat(tests).hasSizeGreaterThan(300);
        for (String line : tests) {
            String[] words = line.split(" ", 3);
            assertThat(CATALOGUE.select(List.of(words[2])))
                    .as(line)
                    .extracting(TestCase::step)
                    .containsExactly(words[1]);
        }
    }

    @Test
    void eachKindOfFailureStaysOrIsNamedInTheChangelog() throws IOException {
        String changelog = Files.readString(Releases.HOME.resolve("CHANGELOG.md"));
        List<String> kinds = PROMISED.stream()
                .filter(line -> line.startsWith(KIND))
                .map(line -> line.substring(KIND.length()))
                .toList();

        assertThat(kinds).hasSizeGreaterThan(900).contains("run.skipped");
        assertThat(kinds.stream()
                        .filter(kind -> Catalogue.find(kind).isEmpty() && !changelog.contains("`" + kind + "`")))
                .as(
                        "kinds that the catalogue has lost. If you have renamed one, give it its old key again. If its check is"
                                + " gone, write into CHANGELOG.md: The kind `KEY` no longer occurs.")
                .isEmpty();
    }

    private static boolean isOfTests(String line) {
        return line.startsWith(TEST) || line.startsWith(KIND);
    }

    /** Tests and their kinds of failures are exempt, so that instructors can add their own. Each release adds them. */
    @Test
    void newNamesAreListed() {
        assertThat(TODAY.stream().filter(line -> !isOfTests(line) && !PROMISED.contains(line)))
                .as(
                        "new names; to add them to %s, run: mvn -B -q test -pl grader -am -Dtest=PublicNamesTest -Dpublic=update",
                        FILE.getFileName())
                .isEmpty();
    }
}
