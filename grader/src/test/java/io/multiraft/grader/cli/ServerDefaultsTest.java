// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.testing.Polling;
import io.multiraft.grader.testing.SampleFiles;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary commands that could lose or hide a stored value. */
@Tag("ci")
class ServerDefaultsTest {
    private static final String UP = "--replicas 1 --no-page --election-timeout 200 --port ";
    private static final String SINGLE = " --groups 0";

    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers servers = new RealServers();

    private LabProcess up(String words, Path data) throws Exception {
        return servers.up(UP + words, data);
    }

    private static String[] in(Path data, String... more) {
        return ObjectArrays.concat(new String[] {"--impl=reference", "--data=" + data}, more, String.class);
    }

    private static void assertRefused(LabCommand command, int exitCode, String... phrases) {
        assertThat(command.errorLine(exitCode)).contains(phrases);
    }

    /** A repository whose labs 2 and 4 are copies of the reference. */
    private Path repository(String name) {
        Path repository = folder.resolve(name);
        SampleFiles.writeSolved(repository, "lab2", text -> text);
        SampleFiles.writeSolved(repository, "lab4", text -> text);
        return repository;
    }

    /** A repository whose store gives its records other names than the reference does. */
    private Path repositoryWithOwnFormat(String name) {
        Path repository = repository(name);
        Path store = repository.resolve("lab2-kv/src/main/java/io/multiraft/lab2/Store.java");
        String withPrefix = "state.$1(ByteString.copyFromUtf8(\"kv/\").concat(key)";
        FileAccess.write(store, FileAccess.read(store).replaceAll("state\\.(get|put|delete)\\(key", withPrefix));
        return repository;
    }

    private void assertStartIsRefused(String options, Path data, String... phrases) throws IOException {
        LabProcess start = servers.startWithoutImpl("cluster up --no-page " + options, data);
        assertThat(start.errorLine(ExitCode.CANNOT_START)).contains(phrases);
    }

    @Test
    void aFolderKeepsTheCodeThatHasWrittenItAlsoIfBothMove() throws Exception {
        Path data = folder.resolve("data");
        Path friend = repositoryWithOwnFormat("friend");
        LabProcess cluster = up("0 --kv " + friend + SINGLE, data);
        outputOf("kv put k stored", in(data));
        cluster.terminate();

        Path moved = Files.move(data, folder.resolve("moved"));
        assertStartIsRefused("--impl reference", moved, "--kv " + friend.toRealPath());
        assertStartIsRefused("--kv " + repository("other"), moved, "--kv " + friend.toRealPath());
        assertThat(outputOf("kv export -", "--data=" + moved.resolve("kv-1"))).contains("stored");

        Path renamed = Files.move(friend, folder.resolve("renamed"));
        assertStartIsRefused("--replicas 1", moved, "no longer there", "--kv");
        up("0 --kv " + renamed, moved).terminate();

        LabProcess again = servers.startWithoutImpl("cluster up --no-page", moved);
        again.awaitLine("The cluster is running");
        assertThat(again.err())
                .anySatisfy(line -> assertThat(line).contains("using the code that has written", "renamed"));
        assertThat(outputOf("kv get k", "--data=" + moved)).isEqualTo("stored\n");
    }

    @Test
    void dataInsideARepositoryBelongsToACopyOfThatRepository() throws Exception {
        Path original = repository("original");
        LabProcess cluster = up("0 --kv " + original + SINGLE, original.resolve(".lab/cluster"));
        outputOf("kv put k stored", in(original.resolve(".lab/cluster")));
        cluster.terminate();
        Path copy = folder.resolve("copy");
        RealServers.copyTree(original, copy);
        Path store = copy.resolve("lab2-kv/src/main/java/io/multiraft/lab2/Store.java");
        Files.writeString(store, "// edited\n", StandardOpenOption.APPEND);
        Path data = copy.resolve(".lab/cluster");

        for (int start = 0; start < 2; start++) {
            cluster = servers.startWithoutImpl("cluster up --no-page", data);
            cluster.awaitLine("The cluster is running");
            assertThat(cluster.out().getFirst()).contains(copy.toRealPath() + " for lab2");
            assertThat(cluster.err()).anyMatch(line -> line.contains("the sources of lab2 have changed"));
            assertThat(outputOf("kv get k", "--data=" + data)).isEqualTo("stored\n");
            cluster.terminate();
        }
    }

    @Test
    void oneRefusalNamesAllLayersAndItsAdviceWorks() throws Exception {
        Path data = folder.resolve("data");
        Path friend = repository("friend");
        LabProcess cluster = up("0 --groups 1 --kv " + friend + " --shard " + friend, data);
        outputOf("kv put k stored", in(data));
        cluster.terminate();
        Path renamed = Files.move(friend, folder.resolve("renamed"));
        Path shardKv = renamed.resolve("lab4-shardkv/src/main/java/io/multiraft/lab4/ShardKv.java");
        Files.writeString(shardKv, "// edited\n", StandardOpenOption.APPEND);

        assertStartIsRefused("--raft mine", data, "lab2, lab4", "--raft reference --kv FOLDER --shard FOLDER");
        servers.startWithoutImpl("cluster up --no-page --raft reference --kv " + renamed + " --shard " + renamed, data)
                .awaitLine("The cluster is running");

        // the client takes the classes of the servers
        Files.writeString(shardKv, "class {", StandardOpenOption.APPEND);
        assertThat(outputOf("kv txn get k", "--data=" + data)).contains("stored");
    }

    @Test
    void aGroupThatHasLeftKeepsNoOtherCodeOutAndCannotReturnToIt() throws Exception {
        List<String> addresses = RealServers.freeAddresses(4);
        String config = "--servers=" + addresses.get(0);
        String learner = " --kv " + repository("learner");
        IntFunction<String> shard = gid -> "server shard --first-start --id 1 --gid " + gid + " --peers "
                + addresses.get(gid) + " --config " + addresses.get(0);
        servers.start("server config --first-start --id 1 --peers " + addresses.get(0), folder.resolve("config"));
        servers.start(shard.apply(1), folder.resolve("1")).awaitLine("leads in term");
        outputOf("config join --no-rebalance 1 " + addresses.get(1), config);
        outputOf("cluster status --wait 120 --config " + addresses.get(0));
        LabProcess early = servers.start(shard.apply(3) + learner, folder.resolve("3"));
        assertThat(early.awaitLine("is refused")).contains("neither could read");

        outputOf("config leave 1", config);
        servers.start(shard.apply(2) + learner, folder.resolve("2")).awaitLine("leads in term");
        outputOf("config join 2 " + addresses.get(2), config);
        outputOf("cluster status --wait 120 --config " + addresses.get(0));

        assertThat(lab("config join 1 " + addresses.get(1), config).err())
                .contains("other code", "nothing was changed");
    }

    @Test
    void aLayerThatHasStoredNothingCanRunOtherCode() throws Exception {
        Path data = folder.resolve("data");
        LabProcess cluster = up("0 --kv " + repositoryWithOwnFormat("friend") + SINGLE, data);
        cluster.awaitLine("leads in term");
        cluster.terminate();

        up("0", data);
        outputOf("kv put k v", in(data));
        assertThat(outputOf("kv get k", in(data))).isEqualTo("v\n");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aBackupInThePlaceOfARunningFolderIsNotTakenForIt() throws Exception {
        Path data = folder.resolve("data");
        LabProcess cluster = up("0" + SINGLE, data);
        outputOf("kv put k backup", in(data));
        cluster.terminate();
        RealServers.copyTree(data, folder.resolve("backup"));
        cluster = up("0", data);
        Files.move(data, folder.resolve("aside"));
        Files.move(folder.resolve("backup"), data);

        assertThat(lab("kv put k new --timeout 5", in(data)).exitCode()).isNotZero();
        assertThat(cluster.awaitExitCode()).isNotZero();
        for (Path each : List.of(data, folder.resolve("aside"))) {
            assertThat(outputOf("kv export -", in(each.resolve("kv-1"))))
                    .isEqualTo("{\"key\":\"k\",\"value\":\"backup\"}\n");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void newDataAndExportsArePrivate() throws Exception {
        Path data = folder.resolve("data");
        Path export = Files.writeString(folder.resolve("export"), "");
        up("0" + SINGLE, data);
        outputOf("kv put k secret", in(data));
        outputOf("kv export", in(data, export.toString()));

        for (Path each : List.of(data, data.resolve("kv-1"), export)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(each)))
                    .endsWith("------");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theStatusWaitsForASlowServerAndAdvisesWhenItsTimeIsUp() throws Exception {
        Path data = folder.resolve("data");
        String pid = Long.toString(up("0" + SINGLE, data).pid());
        outputOf("kv put k v", in(data));
        new ProcessBuilder("kill", "-STOP", pid).start().waitFor();
        LabCommand late = lab("cluster status --timeout 1", "--data=" + data);
        assertThat(late.exitCode()).isEqualTo(ExitCode.FAILURE);
        assertThat(late.out()).contains("--timeout");

        Process resume = new ProcessBuilder("sh", "-c", "sleep 4; kill -CONT " + pid).start();
        assertThat(outputOf("cluster status --timeout 120", "--data=" + data))
                .contains("leader")
                .doesNotContain("problem");
        resume.waitFor();
    }

    @Test
    void otherCodeNeitherOpensAShardedClusterNorCoordinatesItsTransactions() throws Exception {
        Path data = folder.resolve("data");
        Path learner = repository("learner");
        LabProcess cluster = up("0 --groups 1", data);
        assertThat(cluster.out().get(0)).contains("the reference for lab1", "the reference for lab4");
        outputOf("kv txn put k v", in(data));
        assertRefused(lab("kv txn put k w", in(data, "--client=" + learner)), 2, "Add --client reference");

        outputOf("config leave 1", "--data=" + data);
        RealServers.awaitProblem("group 1, has the only copy", "--data=" + data);
        cluster.terminate();

        LabProcess other = servers.start("cluster up --no-page --kv " + learner + " --shard " + learner, data);
        assertThat(other.errorLine(ExitCode.CANNOT_START)).contains("--kv reference --shard reference", "new folder");
        Path directory = data.resolve("shard-1-1");
        assertRefused(lab("kv export -", in(directory, "--kv=" + learner)), 2, "--kv reference");
        assertThat(outputOf("kv export - --bucket 0-9", in(directory))).isEqualTo("{\"key\":\"k\",\"value\":\"v\"}\n");
    }

    @Test
    void aCommandReachesNeitherAnotherClusterNorACopyAtTheAddressesOfItsFolder() throws Exception {
        Path first = folder.resolve("first");
        Path copy = folder.resolve("copy");
        LabProcess cluster = up("0" + SINGLE, first);
        outputOf("kv put k stored", in(first));
        cluster.terminate();
        assertRefused(lab("kv put k changed --timeout 1", in(first)), 1, "nothing was changed");
        Path damaged = Files.writeString(folder.resolve("damaged"), "{");
        assertRefused(lab("kv import", in(first, damaged.toString())), 2, "line 1");

        RealServers.copyTree(first, copy);
        up("0" + SINGLE, copy);
        for (String command : List.of("kv put k changed", "kv get k", "kv keys", "kv export -", "bench put")) {
            assertRefused(lab(command, in(first)), 2, "another data directory", copy.getFileName() + File.separator);
        }
        for (String command : List.of("cluster status", "group transfer", "group add")) {
            assertRefused(lab(command, "--data=" + first), 2, "another data directory");
        }
        assertThat(outputOf("kv get k", in(copy))).isEqualTo("stored\n");
    }

    @Test
    void neitherAnImportNorAnExportNorALoadReplacesAValue() throws Exception {
        Path data = folder.resolve("data");
        String line = "{\"key\":\"bench/1\",\"value\":\"old\"}\n";
        Path backup = Files.writeString(folder.resolve("backup"), line);
        up("0" + SINGLE, data);
        assertRefused(lab("kv export", in(data, backup.toString())), 1, "keeps its content");

        outputOf("kv put bench/1 new", in(data));
        assertRefused(lab("kv import", in(data, backup.toString())), 1, "bench/1", "--overwrite");
        for (String load : List.of("put", "get")) {
            outputOf("bench " + load + " --seconds 1 --warm-up 0 --clients 2 --keys 5 --timeout 120", in(data));
        }
        assertThat(outputOf("kv export -", in(data))).isEqualTo(line.replace("old", "new"));
        outputOf("kv import --overwrite", in(data, backup.toString()));

        LabProcess bench = servers.start("bench put --seconds 600 --keys 5 --timeout 120", data);
        Polling polling = new Polling();
        while (outputOf("kv keys", in(data)).lines().count() == 1) {
            polling.pause(bench.err());
        }
        bench.terminate();
        assertThat(outputOf("kv export -", in(data))).isEqualTo(line);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void twoChoicesOfAClusterAreRefused() throws IOException {
        String address = RealServers.freeAddresses(1).get(0);
        for (String command : List.of("kv get k --servers ", "kv get k --config ", "config query --servers ")) {
            assertRefused(lab(command + address, "--data=" + folder), 2, "cannot be combined");
        }
        List<String> variables = List.of("env", "LAB_SERVERS=" + address, "LAB_CONFIG_SERVERS=" + address);
        try (LabProcess command = LabProcess.start(variables, List.of(), List.of("kv", "get", "k"))) {
            assertThat(command.errorLine(ExitCode.CANNOT_START)).contains("are both set");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void idleConnectionsLeaveAServerItsFileDescriptors() throws Exception {
        int port = LocalCluster.freePorts(1).get(0);
        String address = "127.0.0.1:" + port;
        LabProcess server = servers.start(
                        List.of("sh", "-c", "ulimit -n 512 && exec \"$@\"", "sh"),
                        List.of(),
                        "server kv --id 1 --first-start --peers " + address,
                        folder)
                .awaitReady();
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 600; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            outputOf("kv put k v --impl reference --servers " + address);
            assertThat(FileAccess.list(Path.of("/proc/" + server.pid() + "/fd")))
                    .hasSizeLessThan(450);
            assertThat(server.err()).filteredOn(line -> line.contains("ulimit")).hasSize(1);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }
}
