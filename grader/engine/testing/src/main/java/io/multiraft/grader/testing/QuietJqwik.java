// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Keeps jqwik from reporting, for each class of tests, that its database is switched off. */
public final class QuietJqwik implements LauncherSessionListener {
    /** A logger forgets its level unless something refers to it. */
    private static final Logger LOGGER = Logger.getLogger("net.jqwik.engine.JqwikConfiguration");

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        LOGGER.setLevel(Level.WARNING);
    }
}
