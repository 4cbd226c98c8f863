// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.files.FileAccess;
import java.util.Map;
import java.util.TreeMap;

/** The former names of renamed tests, which saved failures, progress, run files, hunts and tables of points may contain. */
public final class TestNames {
    private static final Map<String, String> RENAMED = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        FileAccess.resource(TestNames.class, "test-names.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .forEach(names -> RENAMED.put(names[0], names[1]));
    }

    private TestNames() {}

    /** Today's name of the test that was called {@code name}; {@code name} itself if no test was. */
    public static String current(String name) {
        return RENAMED.getOrDefault(name, name);
    }
}
