// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import io.multiraft.grader.console.Arguments;
import io.multiraft.grader.console.WindowsCommandLine;
import io.multiraft.grader.launcher.JavaOptions.Workload;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Starts the grader for {@code lab.cmd}. {@code java.exe} loses all characters of its command line that the code page
 * of the system lacks. So this class is started in the repository with relative paths, and gets the user's folder and
 * arguments in environment variables.
 */
public final class WindowsLauncher {
    /** Stands for {@link ExitCode#FAILURE}, so that {@code lab.cmd} can tell that from a JVM that does not start. */
    private static final int COMMAND_FAILED = 81;

    private static final int NEEDS_BUILD = 82;

    /** Ctrl-C reaches the grader, too; it has this long to stop its servers. */
    private static final int SECONDS_TO_END = 30;

    private WindowsLauncher() {}

    /** Entry point. */
    public static void main(String[] args) throws InterruptedException {
        Path home = Path.of("").toAbsolutePath();
        Path jar = Path.of(System.getProperty("java.class.path"));
        try {
            if (jar.equals(GraderBuild.JAR)
                    && !GraderBuild.isFresh(home)
                    && !List.of(args).contains("built")) {
                System.exit(NEEDS_BUILD);
            }
            int exitCode = run(home, home.resolve(jar));
            System.exit(exitCode == ExitCode.FAILURE ? COMMAND_FAILED : exitCode);
        } catch (IOException e) {
            System.err.println("lab: " + e.getMessage());
            System.exit(ExitCode.INTERNAL_ERROR);
        }
    }

    private static int run(Path home, Path jar) throws IOException, InterruptedException {
        Workload workload =
                Workload.of(WindowsCommandLine.split(Objects.toString(System.getenv(Arguments.VARIABLE), "")));
        List<String> command = new ArrayList<>(List.of(JavaOptions.executable()));
        Path start = isUsable(jar) ? jar : jarThatRefersTo(jar);
        if (start.equals(jar)) {
            int key = Objects.hash(
                    jar.toString(),
                    JavaOptions.executable(),
                    Runtime.version().toString(),
                    JavaOptions.inherited(),
                    JavaOptions.chosen());
            Path cache = home.resolve(".lab/options-" + Integer.toHexString(key) + "-" + workload);
            command.addAll(new Preparation(jar, cache).options(workload));
        } else {
            command.addAll(JavaOptions.tested(workload, start, List.of()));
        }
        command.addAll(List.of("-Dlab.endsWithParent=true", "-jar", start.toString(), Arguments.IN_ENVIRONMENT));
        ProcessBuilder builder =
                new ProcessBuilder(command).inheritIO().directory(new File(System.getenv("LAB_FOLDER")));
        builder.environment().put(Arguments.HOME_VARIABLE, home.toString());
        Process grader = builder.start();
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> grader.onExit()
                        .completeOnTimeout(grader, SECONDS_TO_END, TimeUnit.SECONDS)
                        .join()));
        ProcessHandle.current().parent().ifPresent(script -> {
            CompletableFuture<?> _ = script.onExit().thenRun(grader::destroy);
        });
        return grader.waitFor();
    }

    /** Whether {@code java.exe} understands the path as a class path. */
    private static boolean isUsable(Path path) {
        return Preparation.SYSTEM_ENCODING.newEncoder().canEncode(path.toString())
                && !path.toString().contains(File.pathSeparator);
    }

    /** Writes a jar that has only a manifest, in which the path of {@code jar} is a URL and can have any characters. */
    private static Path jarThatRefersTo(Path jar) throws IOException {
        Path folder = Stream.of(System.getProperty("java.io.tmpdir"), System.getenv("ProgramData"))
                .filter(name -> name != null && new File(name).isDirectory())
                .map(Path::of)
                .filter(WindowsLauncher::isUsable)
                .findFirst()
                .orElseThrow(() -> new IOException(Text.format("files.unusable-folder")));
        Path reference = Files.createTempFile(folder, "lab-", ".jar");
        reference.toFile().deleteOnExit();
        try (JarFile original = new JarFile(jar.toFile())) {
            Manifest manifest = original.getManifest();
            manifest.getMainAttributes()
                    .put(Attributes.Name.CLASS_PATH, jar.toUri().toASCIIString());
            new JarOutputStream(Files.newOutputStream(reference), manifest).close();
        }
        return reference;
    }
}
