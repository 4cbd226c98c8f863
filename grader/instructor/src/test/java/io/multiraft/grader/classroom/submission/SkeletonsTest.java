// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.publish.ReleasedFiles;
import io.multiraft.grader.testing.Releases;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SkeletonsTest {
    @ParameterizedTest
    @MethodSource("io.multiraft.grader.testing.Releases#all")
    void theSkeletonOfEachReleaseIsRecognised(String release, @TempDir Path folder) throws IOException {
        var files = FileAccess.readAll(Releases.unpack(release, "code", folder).resolve("skeleton"));
        files.keySet().removeIf(name -> !name.endsWith(".java"));

        assertThat(files.values())
                .isNotEmpty()
                .filteredOn(file -> !new Skeletons(folder).isUnchanged("lab1", List.of(file)))
                .map(file -> ReleasedFiles.hash(SampleFiles.bytes(Skeletons.code(SampleFiles.text(file)))))
                .as("the hashes that released-files.txt lacks")
                .isEmpty();
    }
}
