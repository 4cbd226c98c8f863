// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

/** Tells the classes that students are given from the grader's and from code under test. */
public final class GivenClasses {
    private GivenClasses() {}

    /** Whether the class with this name is given. */
    public static boolean includes(String name) {
        return name.startsWith("io.multiraft.")
                && !name.startsWith("io.multiraft.grader.")
                && !name.startsWith("io.multiraft.lab")
                && !name.startsWith("io.multiraft.solutions.");
    }
}
