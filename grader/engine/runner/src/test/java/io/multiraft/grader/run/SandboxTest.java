// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sandbox limits what a submission can do if the bytecode scanner has missed something. */
@Tag("ci")
class SandboxTest {
    /** Prints each forbidden path that it can write or see, and then waits for the end of its input. */
    static final class Probe {
        public static void main(String[] args) throws IOException {
            Stream.of("/", "/dev", "/dev/shm", "/usr/lib", "/proc/sys/kernel/hostname")
                    .filter(path -> Files.isWritable(Path.of(path)))
                    .forEach(System.out::println);
            Stream.of("/etc/passwd", "/usr/local/bin", args[0])
                    .filter(path -> Files.exists(Path.of(path)))
                    .forEach(System.out::println);
            System.in.readAllBytes();
        }
    }

    private static Process startProbe(Sandbox sandbox) throws IOException {
        Path reference = Path.of(System.getProperty("lab.home"), "solutions/src")
                .toAbsolutePath()
                .normalize();
        return sandbox.start(
                List.of("-Xmx64m", "-XX:-UsePerfData"),
                List.of(Probe.class.getName(), reference.toString()),
                List.of());
    }

    @Test
    void aProcessCanNeitherWriteFilesNorSeeThoseOfUsers() throws Exception {
        Sandbox sandbox = Sandbox.create(Sandbox.Mode.AUTO);
        assumeTrue(sandbox.warning().isEmpty(), "bubblewrap does not work");
        Process probe = startProbe(sandbox);
        probe.getOutputStream().close();
        assertThat(probe.getInputStream()).hasContent("");
        assertThat(probe.waitFor()).isZero();
    }

    /** The kernel looks for the interpreter of a script as it does for the loader of a program. */
    @Test
    void aJdkWhoseLoaderIsOutsideTheSandboxIsNamedAsTheCause(@TempDir Path folder) throws Exception {
        assumeTrue(Sandbox.create(Sandbox.Mode.AUTO).warning().isEmpty(), "bubblewrap does not work");
        Path loader = Files.copy(Path.of("/bin/sh"), folder.resolve("loader"));
        Path jdk = folder.resolve("jdk");
        Path java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        assertThat(Sandbox.reasonNotWorking(jdk)).isEmpty();

        Files.writeString(java, "#!" + loader + "\n");

        assertThat(Sandbox.reasonNotWorking(jdk).orElseThrow())
                .contains("the JDK in " + jdk + " cannot start in the sandbox", "JAVA_HOME")
                .doesNotContain("AppArmor");
    }

    @Test
    void theTimeLimitEndsAProcessThatOnlyWaits() throws Exception {
        Sandbox sandbox = Sandbox.create(Sandbox.Mode.OFF);
        Process probe = startProbe(sandbox);
        assertThat(sandbox.callWithin(Duration.ofMillis(100), probe.onExit()::join))
                .isEmpty();
        assertThat(probe.onExit()).succeedsWithin(Duration.ofMinutes(1));
        assertThatThrownBy(() -> startProbe(sandbox)).hasMessageContaining("has been stopped");
    }
}
