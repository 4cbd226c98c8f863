// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** The version of the labs, and the commit from which this program was built. */
final class Build implements IVersionProvider {
    /** Maven writes this resource. */
    private static final String FILE = "build.properties";

    @Override
    public String[] getVersion() {
        return new String[] {Text.format("cli.version", describe(), System.getProperty("java.version"))};
    }

    /** For example {@code 1.1.0 (commit 15bfc1c8)}. The commit is unknown if the sources were not a Git repository. */
    private static String describe() {
        Properties build = new Properties();
        try (InputStream file = Build.class.getResourceAsStream(FILE)) {
            if (file != null) {
                build.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String commit = build.getProperty("commit", "");
        return Text.format(
                "cli.build",
                build.containsKey("version") ? build.get("version") : Text.of("cli.not-packaged"),
                commit.matches("\\p{XDigit}+.*") ? commit : Text.of("cli.unknown-commit"));
    }
}
