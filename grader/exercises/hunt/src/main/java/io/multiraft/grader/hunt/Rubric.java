// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import java.util.List;

/** What a student gets marks for in a meeting. */
public final class Rubric {
    /** These names are also the titles of the columns in a sheet of marks. */
    public static final List<String> PARTS = List.of("finds", "explains", "repairs");

    public static final int POINTS_PER_PART = 2;

    private Rubric() {}
}
