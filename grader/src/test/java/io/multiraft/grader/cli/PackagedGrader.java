// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import java.io.File;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Lets the processes that tests start run the packaged jar, as {@code ./lab} does. Only then can they use its archive of
 * classes, without which each needs about three times as long to start.
 */
public final class PackagedGrader implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String target = System.getProperty("lab.target");
        if (target != null) {
            System.setProperty(
                    "java.class.path",
                    new File(target, "grader.jar") + File.pathSeparator + new File(target, "test-classes"));
        }
    }
}
