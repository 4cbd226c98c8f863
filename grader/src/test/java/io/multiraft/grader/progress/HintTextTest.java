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

    private static HintText text(Path home, String hint, String test) {
        return HintText.forFailure(
                home, home, Hints.withId(hint).orElseThrow(), Optional.empty(), test, Text.EMPTY, Property.PROTOCOL);
    }

    private static String lastLevel(Path home, String hint, String test) {
        return text(home, hint, test).levels().get(Hint.LEVELS - 1);
    }

    @Test
    void aHintNamesOnlyClassesAndMethodsThatTheStudentHas(@TempDir Path home) {
        Path folder = home.resolve("lab2-kv/src/main/java/io/multiraft/lab2");
        Supplier<String> words = () -> lastLevel(home, "hints-lab2.request-completes", "aTest");
        FileAccess.write(folder.resolve("Replica.java"), "class Replica {}");
        String check = Text.format("hints-lab2.request-completes.check");
        assertThat(words.get()).isEqualTo(check);

        FileAccess.write(folder.resolve("PendingRequests.java"), "class PendingRequests {}");
        assertThat(words.get()).isEqualTo(check);

        FileAccess.write(folder.resolve("PendingRequests.java"), "class PendingRequests {\nvoid expire() {\n}}");
        assertThat(words.get()).startsWith(check).contains("look at PendingRequests.expire (PendingRequests.java:2).");

        FileAccess.write(folder.resolve("Replica.java"), "class Replica {\n\nvoid submit() {\n}}");
        assertThat(words.get())
                .contains("Replica.submit (Replica.java:3)", "PendingRequests.expire (PendingRequests.java:2)")
                .doesNotContain("PendingRequests.add");
    }

    @Test
    void aHintNamesNoMethodOfALaterTask() {
        Path home = GraderSources.HOME;
        String ofTask1 = LabTask.of("1A").get(0).check();
        String ofTask2 = LabTask.of("1A").get(1).check();

        assertThat(lastLevel(home, "hints-lab1.voted-twice", ofTask2)).contains("look at RaftNode.requestVote");
        assertThat(lastLevel(home, "hints-lab1.voted-twice", ofTask1)).doesNotContain("RaftNode");
        assertThat(lastLevel(home, "hints-lab1.warm-up-reply", "aTest")).contains("look at WarmUpNode.replyTo");
    }

    @Test
    void aHintHasAPlaceOnlyIfItsMethodBelongsToItsSingleRule() {
        Path home = GraderSources.HOME;
        String ofTask2 = LabTask.of("1A").get(1).check();

        assertThat(text(home, "hints-lab1.voted-twice", ofTask2).place())
                .get()
                .asString()
                .contains("RaftNode.java:");
        assertThat(text(home, "hints-lab1.vote-refused", ofTask2).place()).isEmpty();
    }

    @Test
    void aStatusThatIsWrongAfterARestartLeadsToTheMethodThatLoadsIt() {
        assertThat(Hints.withId("hints-lab4.loaded-state")
                        .orElseThrow()
                        .methodOfRule(LabTask.of("4A").get(1).check()))
                .contains("GroupState.load");
    }
}
