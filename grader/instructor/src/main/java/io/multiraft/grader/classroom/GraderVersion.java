// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.hash.Hashing;
import io.multiraft.grader.publish.GraderProgram;
import io.multiraft.grader.run.TestCase;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Identifies the version of the grader and of its tests, so that every change makes earlier results obsolete. */
public final class GraderVersion {
    private GraderVersion() {}

    /** A hash of the grader, the given code and {@code tests}. */
    public static String of(List<TestCase> tests) {
        return Hashing.sha256()
                .newHasher()
                .putString(tests.toString(), StandardCharsets.UTF_8)
                .putBytes(GraderProgram.hash().asBytes())
                .hash()
                .toString()
                .substring(0, 16);
    }
}
