// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.FileAccess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Prepares a JVM for the tests of this module. Several such JVMs run at a time, so each gets its own copy of the repository,
 * in which commands keep their progress and failures. The processes that integration tests start run the packaged jar,
 * because only then can they use its CDS archive.
 */
public final class PackagedGrader implements LauncherSessionListener {
    private static final String CACHE = ".lab/classes";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String copy = System.getProperty("lab.copy");
        if (!Boolean.getBoolean("lab.test.inCopy") || copy.equals(System.getProperty("lab.home"))) {
            return;
        }
        Path home = Path.of(copy);
        FileAccess.deleteFolder(home);
        FileAccess.runUnchecked(() -> copyRepository(Path.of(System.getProperty("lab.home")), home));
        System.setProperty("lab.home", copy);
        if ("integration-test".equals(System.getProperty("lab.test.phase"))) {
            System.setProperty(
                    "java.class.path",
                    home.resolveSibling("grader.jar") + File.pathSeparator + home.resolveSibling("test-classes"));
        }
    }

    /** The copy also gets the compiled reference, which the training run has left in the cache. */
    static void copyRepository(Path from, Path to) throws IOException {
        copy(from, to);
        Path cache = from.resolve(CACHE);
        if (Files.isDirectory(cache)) {
            for (String name : cache.toFile().list((folder, name) -> name.startsWith("io.multiraft.solutions."))) {
                copy(
                        cache.resolve(name),
                        Files.createDirectories(to.resolve(CACHE)).resolve(name));
            }
        }
    }

    static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        if (Files.isDirectory(from)) {
            for (String name :
                    from.toFile().list((folder, name) -> !name.matches("target|node_modules|\\.git|\\.lab"))) {
                copy(from.resolve(name), to.resolve(name));
            }
        }
    }
}
