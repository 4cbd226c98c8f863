// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodeAndResultsTest {
    @Test
    void answersToPuzzlesAreStoredWithTheCode(@TempDir Path folder) {
        CodeAndResults store = new CodeAndResults(folder);
        Map<String, byte[]> code =
                Map.of(SampleFiles.LAB1 + "Node.java", new byte[1], "lab1-raft/puzzles/figure-8.run", new byte[2]);

        assertThat(store.code(store.add(new TreeMap<>(code)))).containsOnlyKeys(code.keySet());
    }
}
