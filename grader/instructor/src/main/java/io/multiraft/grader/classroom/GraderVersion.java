// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.run.TestCase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Identifies the version of the grader and of its tests, so that every change makes earlier results obsolete. */
public final class GraderVersion {
    private GraderVersion() {}

    /** A hash of the grader, the given code and {@code tests}. */
    public static String of(List<TestCase> tests) {
        Hasher hasher = Hashing.sha256().newHasher().putString(tests.toString(), StandardCharsets.UTF_8);
        Stream.concat(
                        Stream.of(LayerCompiler.locationOf(GraderVersion.class)),
                        LayerCompiler.frameworkClassPath().stream())
                .flatMap(jarOrFolder -> FileAccess.filesIn(jarOrFolder).stream())
                .forEach(file -> hasher.putBytes(FileAccess.readBytes(file)));
        return hasher.hash().toString().substring(0, 16);
    }
}
