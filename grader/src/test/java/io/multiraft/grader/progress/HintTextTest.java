// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.docs.GraderSources;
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

    private static String lastLevel(Path home, String hint, String test) {
        return HintText.forFailure(
                        home, Hints.withId(hint).orElseThrow(), Optional.empty(), test, Text.EMPTY, Property.PROTOCOL)
                .levels()
                .get(Hint.LEVELS - 1);
    }

    @Test
    void aHintNamesOnlyClassesAndMethodsThatTheStudentHas(@TempDir Path home) {
        Path folder = home.resolve("lab2-kv/src/main/java/io/multiraft/lab2");
        Supplier<String> words = () -> lastLevel(home, "hints-lab2.request-completes", "aTest");
        FileAccess.write(folder.resolve("Replica.java"), "class Replica {}");
        assertThat(words.get()).doesNotContain("PendingRequests", "Look at");

        FileAccess.write(folder.resolve("PendingRequests.java"), "class PendingRequests {}");
        assertThat(words.get()).doesNotContain("PendingRequests", "Look at");

        FileAccess.write(folder.resolve("PendingRequests.java"), "class PendingRequests {\nvoid add() {\n}}");
        assertThat(words.get()).contains("Look at PendingRequests.add (PendingRequests.java:2)");
    }

    @Test
    void aHintPointsToAMethodOnlyIfItBelongsToItsSingleRuleAndToTheCheckedTask() {
        Path home = GraderSources.HOME;
        String ofTask1 = LabTask.of("1A").get(0).check();
        String ofTask2 = LabTask.of("1A").get(1).check();

        assertThat(lastLevel(home, "hints-lab1.voted-twice", ofTask2)).contains("Look at RaftNode.requestVote");
        assertThat(lastLevel(home, "hints-lab1.voted-twice", ofTask1)).doesNotContain("Look at");
        assertThat(lastLevel(home, "hints-lab1.vote-refused", ofTask2)).doesNotContain("Look at");
        assertThat(lastLevel(home, "hints-lab1.warm-up-reply", "aTest")).contains("Look at WarmUpNode.replyTo");
    }

    @Test
    void aStatusThatIsWrongAfterARestartLeadsToTheMethodThatLoadsIt() {
        assertThat(Hints.withId("hints-lab4.loaded-state")
                        .orElseThrow()
                        .methodOfRule(LabTask.of("4A").get(1).check()))
                .contains("GroupState.load");
    }
}
