// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;

/**
 * The process that creates the CDS archive for a jar that the launcher has built, while commands go on without
 * it. It gives up when the next build begins or the repository is deleted.
 */
final class BackgroundArchive {
    private static final Path NICE = Path.of("/usr/bin/nice");
    private static final int POLL_MILLIS = 100;

    private BackgroundArchive() {}

    /** Starts the process, unless it is already running. The parameters are those of {@link Preparation}. */
    static void start(Path jar, Path cache) throws IOException {
        Path home = GraderBuild.homeOf(jar);
        try (FileChannel lock = GraderBuild.openLock(home.resolve(GraderBuild.ARCHIVING))) {
            if (lock.tryLock() == null) {
                return;
            }
        }
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(NICE)) {
            command.add(NICE.toString());
        }
        command.addAll(List.of(JavaOptions.executable(), "-Xmx128m", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
        command.addAll(List.of("-cp", jar.toString(), BackgroundArchive.class.getName()));
        command.addAll(List.of(jar.toString(), cache.toString()));
        new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Entry point. */
    public static void main(String[] args) throws IOException {
        GraderBuild.endChildrenOnExit();
        try (FileChannel lock = GraderBuild.openLock(GraderBuild.ARCHIVING)) {
            if (lock.tryLock() != null) {
                exitWhenJarIsOutdated();
                new Preparation(Path.of(args[0]), Path.of(args[1])).createArchive();
            }
        }
    }

    private static void exitWhenJarIsOutdated() {
        TimerTask check = new TimerTask() {
            @Override
            public void run() {
                if (!Files.exists(GraderBuild.STAMP)) {
                    System.exit(ExitCode.OK);
                }
            }
        };
        new Timer(/* isDaemon= */ true).schedule(check, 0, POLL_MILLIS);
    }
}
