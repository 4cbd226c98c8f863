// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.testing.Releases;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GapsTest {
    private static final Predicate<String> IS_OPTIONAL = step -> step.matches("0A|.[E-G]");

    @TempDir
    private Path home;

    /** The gaps of a lab 3 whose factory has this {@code body}, beside some classes of a skeleton. */
    private Gaps gapsWith(String body) {
        SourceTree tree = SourceTree.ofStudent(home, Layer.CONFIG);
        FileAccess.write(tree.folder().resolve("Factory.java"), """
                package io.multiraft.lab3;
                import io.multiraft.node.TodoException;
                public abstract class Factory implements io.multiraft.config.ConfigFactory {
                    public io.multiraft.config.Rebalancer rebalancer() {
                        BODY
                        return null;
                    }
                }
                interface Sized { int size(); }
                class Counts implements Sized {
                    static int least() { throw new TodoException("3A", "count"); }
                    static int least(int limit) { return limit; }
                    public int size() { throw new TodoException("3A", "count"); }
                    void check() {
                        // TODO 3A
                    }
                }
                class Task implements Runnable {
                    public void run() { throw new TodoException("3A", "run"); }
                }
                class Limits {
                    static final int LEAST = Counts.least();
                }
                """.replace("BODY", body));
        Gaps gaps = new LayerCompiler(home).gaps(tree);
        assertThat(gaps.compilerError()).isEmpty();
        return gaps;
    }

    @Test
    void aStubForPullingIsNoGapInADesignThatPushes() {
        SourceTree tree = SourceTree.ofStudent(home, Layer.SHARD);
        FileAccess.write(tree.folder().resolve("BucketPuller.java"), """
                class BucketPuller {
                    void sendRequests() {
                        // TODO 4B
                    }
                    // getPushMethod would be an alternative
                }
                """);
        assertThat(SourceMethods.unwrittenMethods(tree)).hasSize(1);

        FileAccess.write(tree.folder().resolve("Pusher.java"), "class Pusher { Object method = getPushMethod(); }");

        assertThat(SourceMethods.unwrittenMethods(tree)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Counts.least(1);",
                "new Counts(); java.util.List.of().size();",
                "record Counts(int least) {} new Counts(1).least();",
                "Sized own = () -> 1; own.size();",
                "// throw new TodoException(\"3A\", \"balance\");"
            })
    void aGapThatNothingUsesDoesNotCount(String body) {
        Gaps gaps = gapsWith(body);

        assertThat(gaps.unfinishedSteps()).isEmpty();
        assertThat(gaps.toWriteIn("3A", IS_OPTIONAL)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "Counts.least();, 11",
        "Sized later = Counts::least;, 11",
        "int least = Limits.LEAST;, 11",
        "Sized counts = new Counts(); counts.size();, 13",
        "Sized counts = null; counts.size(); Runnable later = () -> new Counts() {};, 13",
        "Runnable forGivenCode = new Task();, 19"
    })
    void aGapThatCanBeReachedLeavesItsStepUnfinished(String body, int line) {
        assertThat(gapsWith(body).unfinishedSteps().get("3A").place()).isEqualTo("Factory.java:" + line);
    }

    @Test
    void aCommentIsListedButLeavesNoStepUnfinished() {
        Gaps gaps = gapsWith("new Counts().check();");

        assertThat(gaps.unfinishedSteps()).isEmpty();
        assertThat(gaps.toWriteIn("3A", IS_OPTIONAL))
                .extracting(UnwrittenMethod::line)
                .contains(15);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RAFT", "KV", "CONFIG", "SHARD"})
    @Tag("ci")
    void aStudentWhoFollowsTheSkeletonIsShownAllGapsOfEachStep(Layer layer) {
        SourceTree tree = SourceTree.ofStudent(home, layer);
        String lastWritten = "";
        while (lastWritten != null) {
            Skeleton stage = Skeleton.upTo(lastWritten, Releases.HOME, layer.lab());
            stage.files()
                    .forEach((name, text) ->
                            FileAccess.write(home.resolve(stage.module()).resolve(name), text));
            Gaps gaps = new LayerCompiler(home).gaps(tree);
            NavigableSet<String> open = new TreeSet<>();
            for (UnwrittenMethod gap : gaps.marked()) {
                open.add(gap.step());
                assertThat(gaps.toWriteIn(gap.step(), IS_OPTIONAL))
                        .as("after %s", lastWritten)
                        .contains(gap);
            }
            if (gaps.marked().stream().anyMatch(gap -> gap.throwsException() && !IS_OPTIONAL.test(gap.step()))) {
                assertThat(gaps.unfinishedSteps().keySet())
                        .as("after %s", lastWritten)
                        .anyMatch(IS_OPTIONAL.negate());
            }
            lastWritten = open.pollFirst();
        }
    }
}
