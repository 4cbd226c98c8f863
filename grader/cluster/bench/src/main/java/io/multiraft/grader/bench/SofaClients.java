// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.TemporaryCluster;
import io.multiraft.grader.launcher.JavaOptions;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.logging.LogManager;
import java.util.stream.Stream;

/**
 * Clients of SOFAJRaft or RheaKV. The code that uses these libraries is a Maven project of its own, in
 * {@code grader/cluster/bench/src/bench}, and is built only on demand. It runs in a separate class loader, because it needs other
 * versions of Netty and protobuf than the labs.
 *
 * @param store a function that sends a put of a key and a value, or a get if the value is null
 */
record SofaClients(BiFunction<byte[], byte[], CompletableFuture<?>> store) implements LoadClients {
    /** With the default limits of a connection's buffer, the libraries refuse calls with large values. */
    private static final Map<String, Integer> WRITE_BUFFER_PROPERTIES = Map.of(
            "bolt.channel_write_buf_low_water_mark", 64 << 20,
            "bolt.channel_write_buf_high_water_mark", 128 << 20,
            "bolt.netty.buffer.low.watermark", 64 << 20,
            "bolt.netty.buffer.high.watermark", 128 << 20);

    /**
     * Builds a store, starts it in {@code cluster}, and connects to it.
     *
     * @param profile the Maven profile that selects the store
     * @param className the store's class, with the static methods {@code main} and {@code connect}
     */
    static LoadClients start(String profile, String className, TemporaryCluster cluster, Duration timeout)
            throws IOException {
        Path jar = build(profile);
        String qualifiedName = "io.multiraft.bench." + className;
        List<String> addresses = TemporaryCluster.freeAddresses(1).get(0);
        String members = String.join(",", addresses);
        List<String> java = new ArrayList<>(List.of(JavaOptions.executable()));
        java.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments()); // same JVM options as the labs
        WRITE_BUFFER_PROPERTIES.forEach((name, bytes) -> {
            java.add("-D" + name + "=" + bytes);
            System.setProperty(name, bytes.toString());
        });
        java.addAll(List.of("-cp", jar.toString(), qualifiedName));
        cluster.start((index, data) -> Stream.concat(java.stream(), Stream.of(addresses.get(index), members, data))
                .toList());
        // The libraries print warnings about their configuration, which would be mixed with the report.
        System.setProperty("sofa.middleware.log.internal.level", "ERROR");
        LogManager.getLogManager().reset();
        ClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
        return new SofaClients(cluster.awaitLeader(() -> connect(loader, qualifiedName, members, timeout)));
    }

    private static Path build(String profile) throws IOException {
        Path pom = LabHome.path().resolve("grader/cluster/bench/src/bench/pom.xml");
        if (!Files.exists(pom)) {
            throw new CannotRunException("--against " + profile
                    + " needs the sources of the grader, which this repository does not contain; use --against etcd");
        }
        Path target = Files.createDirectories(LabHome.path().resolve(".lab/bench/" + profile));
        Path log = target.resolve("build.log");
        ProcessBuilder maven =
                new ProcessBuilder("mvn", "-B", "-f", pom.toString(), "-P" + profile, "-Dtarget=" + target, "package");
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        if (maven.redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start()
                        .onExit()
                        .join()
                        .exitValue()
                != 0) {
            throw new CannotRunException("cannot download or build " + profile + "; see " + log);
        }
        return target.resolve("store.jar");
    }

    @SuppressWarnings("unchecked")
    private static Optional<BiFunction<byte[], byte[], CompletableFuture<?>>> connect(
            ClassLoader loader, String className, String members, Duration timeout) {
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader); // the libraries find their services there
        try {
            return (Optional<BiFunction<byte[], byte[], CompletableFuture<?>>>) loader.loadClass(className)
                    .getMethod("connect", String.class, Duration.class)
                    .invoke(null, members, timeout);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        } finally {
            Thread.currentThread().setContextClassLoader(previous);
        }
    }

    @Override
    public void execute(int client, KvCommand command, Consumer<KvResult> onResult) {
        byte[] value =
                command.getOperation() == Operation.PUT ? command.getValue().toByteArray() : null;
        CompletableFuture<?> _ = store.apply(command.getKey().toByteArray(), value)
                .whenComplete((reply, error) -> {
                    if (error == null) {
                        onResult.accept(new KvResult.Done());
                    } else {
                        LoadClients.reportError(error, onResult);
                    }
                });
    }

    @Override
    public void close() {
        // The connections are closed when the servers stop. The threads end when this process exits.
    }
}
