// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SolutionFilesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                ".#Log.java",
                "._Log.java",
                "#Log.java#",
                "~$Log.java",
                "Log.java~",
                "Log.java.orig",
                "Log.class",
                ".history/Log_20270101.java",
                "__MACOSX/Log.java",
                ".ipynb_checkpoints/Log-checkpoint.java",
                "Log_BACKUP_4711.java",
                "Log_flymake.java",
                "flycheck_Log.java",
                "Log (1).java",
                "Log(2).java",
                "Log 2.java",
                "Log copy.java",
                "Log - Copy.java",
                "Log - 副本.java",
                "Log的副本.java",
                "Copy of Log.java",
                "Log-LAPTOP-7.java",
                "Log (conflicted copy 2027-01-01).java",
                "Log.sync-conflict-20270101-1.java",
                "util - Copy/Ring.java",
                "util (1)/Ring.java"
            })
    void leftoversAreIgnored(String path) {
        assertThat(SolutionFiles.select(List.of("util/Ring.java", path, "Log.java")))
                .containsExactly("Log.java", "util/Ring.java");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Log2.java",
                "LogEntry.java",
                "Log_v2.java",
                "package-info.java",
                "my-helpers.java",
                "util/Log.java",
                "日志.java",
                "Quorum (1).java",
                "target/Goal.java"
            })
    void allOtherSourcesBelongToTheSolution(String path) {
        assertThat(SolutionFiles.select(List.of("Log.java", path))).containsExactlyInAnyOrder("Log.java", path);
    }
}
