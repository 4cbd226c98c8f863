// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates patches of the current reference. */
public final class PatchFixture {
    private static final String SOURCES = "solutions/src/main/java/io/multiraft/solutions/lab1/";

    private PatchFixture() {}

    /** Root folder of this repository. */
    public static Path home() {
        return Path.of(System.getProperty("lab.home", "..")).toAbsolutePath().normalize();
    }

    /** A diff that replaces {@code correct} by {@code wrong} in {@code file} of lab 1. */
    public static String diff(String file, String correct, String wrong) throws IOException {
        return diffOfPath(SOURCES + file, correct, wrong);
    }

    /** A diff that replaces {@code correct} by {@code wrong} in the file with this path. */
    public static String diffOfPath(String path, String correct, String wrong) throws IOException {
        String before = Files.readString(home().resolve(path));
        assertThat(before).containsOnlyOnce(correct);
        List<String> lines = before.lines().toList();
        List<String> changed = before.replace(correct, wrong).lines().toList();
        return String.join(
                        "\n",
                        UnifiedDiffUtils.generateUnifiedDiff(
                                "a/" + path, "b/" + path, lines, DiffUtils.diff(lines, changed), 3))
                + "\n";
    }

    /** The header of a mutant of step 1A. */
    public static String header(String expected) {
        return "bug: something is wrong\nexpected: " + expected + "\nsource: Raft §5.2\nstep: 1A\n\n";
    }

    /** Writes {@code folder/lab1/ID.patch}. */
    public static Path write(Path folder, String id, String text) throws IOException {
        Path lab = Files.createDirectories(folder.resolve("lab1"));
        return Files.writeString(lab.resolve(id + ".patch"), text);
    }
}
