// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HintTextTest {
    @Test
    void aSlowRebalancerLeadsToTheRuleAboutItsTime() {
        Finding slow = new Finding(Property.CRASH, Text.of("run.handler-loops", 10, ""));

        assertThat(Hints.forFinding(slow, "3A", "manyBucketsAreBalancedOverManyGroups")
                        .cites())
                .containsExactly("3A.6");
    }

    @Test
    void aHintNamesOnlyClassesAndMethodsThatTheStudentHas(@TempDir Path home) {
        Path folder = home.resolve("lab2-kv/src/main/java/io/multiraft/lab2");
        Hint hint = Hints.withId("hints-lab2.acknowledged-without-execution").orElseThrow();
        Supplier<String> words =
                () -> HintText.forFailure(home, hint, Optional.empty(), "aTest", Text.EMPTY, Property.LINEARIZABILITY)
                        .levels()
                        .toString();
        FileAccess.write(folder.resolve("Replica.java"), "class Replica {}");
        assertThat(words.get())
                .contains("Look at your code for \"entry applied\".")
                .doesNotContain("PendingRequests");
        FileAccess.write(folder.resolve("PendingRequests.java"), "class PendingRequests {}");
        assertThat(words.get()).doesNotContain("entryApplied");

        FileAccess.write(folder.resolve("PendingRequests.java"), "class PendingRequests {\nvoid entryApplied() {\n}}");
        assertThat(words.get()).contains("Look at PendingRequests.entryApplied (", "PendingRequests.java:2");
    }
}
