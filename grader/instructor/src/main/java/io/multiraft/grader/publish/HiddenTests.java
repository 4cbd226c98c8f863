// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

/** Graded tests that students do not get. They are in a package of their own. */
final class HiddenTests {
    private static final String FOLDER = "io/multiraft/grader/tests/hidden/";

    private HiddenTests() {}

    /** Whether {@code file}, a path with slashes, is the source or the class of a hidden test. */
    static boolean contains(String file) {
        return file.contains(FOLDER);
    }
}
