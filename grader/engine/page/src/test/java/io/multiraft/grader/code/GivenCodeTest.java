// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.probe.SourceCode;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GivenCodeTest {
    private static final SourceCode FILE = new SourceCode("io/multiraft/lab4/Group.java", "", 4, false);

    private final GivenCode given = new GivenCode(() -> Map.of("module/io/multiraft/lab4/Group.java", """
            class Group {
                int next() { return version + 1; }
                boolean accepts() {
                    // TODO 4B
                    return true;
                }
            }"""));

    @Test
    void layoutAndCommentsDoNotMakeAMethodTheStudents() {
        assertThat(given.contains(FILE, "int next() {\n\treturn version+1; // 下一个\n}"))
                .isTrue();
    }

    @Test
    void aChangedMethodAndATaskAreTheStudents() {
        assertThat(given.contains(FILE, "int next() { return version + 2; }")).isFalse();
        assertThat(given.contains(FILE, "boolean accepts() {\n// TODO 4B\nreturn true; }"))
                .isFalse();
    }
}
