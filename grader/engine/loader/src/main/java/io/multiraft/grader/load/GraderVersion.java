// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.io.Resources;
import io.multiraft.grader.files.FileAccess;
import java.net.URL;
import java.nio.charset.StandardCharsets;

/**
 * Identifies this grader by a hash of all that decides points: its code, the given code, the ids and kinds of the rules, and
 * which finding breaks which rule. Comments, messages, translations and the prose of the handouts are left out. The number of a
 * release is not enough, because instructors change tests. The build writes the hashes (see {@code grader/pom.xml}), so they
 * depend neither on the compiler nor on the packaging.
 *
 * @param forStudents the hash of what students get; it is the same in their repository and in the instructor's
 * @param withHiddenTests a value that also covers the hidden tests and the reference
 */
public record GraderVersion(String forStudents, String withHiddenTests) {
    private static final GraderVersion CURRENT = of(GraderVersion.class.getClassLoader());

    /** The version of the grader that runs in this process. */
    public static GraderVersion current() {
        return CURRENT;
    }

    /** The version of the grader that {@code loader} loads. */
    public static GraderVersion of(ClassLoader loader) {
        String forStudents = read(loader, "io/multiraft/grader/version.txt");
        return new GraderVersion(
                forStudents, forStudents + read(loader, "io/multiraft/grader/tests/hidden/version.txt"));
    }

    /** Students do not have the file of the hidden tests, and the tests of a single module have neither file. */
    private static String read(ClassLoader loader, String name) {
        URL file = loader.getResource(name);
        return file == null ? "none" : FileAccess.unchecked(() -> Resources.toString(file, StandardCharsets.UTF_8));
    }
}
