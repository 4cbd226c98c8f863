// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Text;
import java.io.InputStream;
import java.util.Properties;

/**
 * From what a grader was built. In contrast to the {@link GraderVersion}, this tells people where to find it again.
 *
 * @param version for example {@code 1.1.0}; null if the grader was not packaged
 * @param commit for example {@code 15bfc1c8}; null if the sources were not a Git repository
 */
public record Release(String version, String commit) {
    /** Maven writes this resource. */
    private static final String FILE = "/io/multiraft/grader/cli/build.properties";

    /** The release of the grader that runs in this process. */
    public static Release current() {
        Properties build = new Properties();
        FileAccess.runUnchecked(() -> {
            try (InputStream file = Release.class.getResourceAsStream(FILE)) {
                if (file != null) {
                    build.load(file);
                }
            }
        });
        String commit = build.getProperty("commit", "");
        return new Release(build.getProperty("version"), commit.matches("\\p{XDigit}+.*") ? commit : null);
    }

    /** For example {@code 1.1.0 (commit 15bfc1c8)}. */
    public String describe() {
        return Text.format(
                "release.description",
                version == null ? Text.of("release.not-packaged") : version,
                commit == null ? Text.of("release.unknown-commit") : commit);
    }
}
