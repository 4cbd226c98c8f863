// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.hunt.PlantedBug;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginalFileTest {
    private static final String SOURCE = """
            class A {
                void f(int a, int b) {
                    count += 1;
                    count += 1;
                    if (a < b
                            && b > 0
                            && a != 3) {
                        save(Math.max(a, b)); // 保存
                    }
                    count += 1;
                }
            }
            """;

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n\t"})
    void theOriginalFollowsFromTheKeyOfEachChange(String lineEnd) {
        SourceFile file = new SourceFile("A.java", SOURCE.replace("\n", lineEnd).getBytes(StandardCharsets.UTF_8));
        assertThat(file.changes()).hasSizeGreaterThan(5).allSatisfy(change -> {
            String content = Base64.getEncoder().encodeToString(change.content());
            PlantedBug bug = new PlantedBug(
                    "1A", "", "A.java", change.line(), "", content, change.diff(), null, null, List.of(), null, null);
            assertThat(bug.originalFile().orElseThrow())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualToIgnoringWhitespace(SOURCE);
        });
    }
}
