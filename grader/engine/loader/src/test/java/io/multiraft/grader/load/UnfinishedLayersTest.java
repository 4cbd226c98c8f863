// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnfinishedLayersTest {
    private static final ImplementationChoice MINE = ImplementationChoice.all("mine");

    @TempDir
    private Path home;

    private final List<String> notices = new ArrayList<>();

    @BeforeEach
    void createUnfinishedLab1AndFinishedLab2() {
        write("lab1-raft/src/main/java/io/multiraft/lab1/A.java", """
                package io.multiraft.lab1;
                import io.multiraft.node.TodoException;
                class A {
                    void save() { throw new TodoException("1C", "x"); }
                    void vote() { throw new TodoException(
                        "1A", "x"); }
                }
                """);
        write("lab2-kv/src/main/java/io/multiraft/lab2/B.java", "class B {}");
        write("solutions/src/main/java/io/multiraft/solutions/lab1/R.java", "class R {}");
    }

    private void write(String file, String text) {
        FileAccess.write(home.resolve(file), text);
    }

    private ImplementationChoice replaceUnfinishedLayers(ImplementationChoice choice) {
        return new LayerCompiler(home)
                .replaceUnfinishedLayers(
                        choice, "1E"::equals, List.of(Layer.RAFT, Layer.KV, Layer.KV_CLIENT), notices::add);
    }

    @Test
    void unfinishedLayersAreReplacedByTheReference() {
        ImplementationChoice completed = replaceUnfinishedLayers(MINE);
        assertThat(completed.of(Layer.RAFT)).isEqualTo("reference");
        assertThat(completed.of(Layer.KV)).isEqualTo("mine");
        assertThat(notices)
                .singleElement()
                .asString()
                .startsWith("lab1: ")
                .contains("step 1A is not finished (TodoException in A.java:5)");
    }

    @Test
    void aLayerThatLacksOnlyAnOptionalStepIsKept() {
        write("lab1-raft/src/main/java/io/multiraft/lab1/A.java", "throw new TodoException(\"1E\", \"x\");");
        assertThat(replaceUnfinishedLayers(MINE).of(Layer.RAFT)).isEqualTo("mine");
        assertThat(notices).isEmpty();
    }

    @Test
    void anExplicitlyChosenLayerIsKept() {
        // the same implementation as in MINE, but chosen explicitly, as with the option --raft
        assertThat(replaceUnfinishedLayers(MINE.with(Layer.RAFT, "mine")).of(Layer.RAFT))
                .isEqualTo("mine");
        assertThat(notices).isEmpty();
    }

    @Test
    void unfinishedLayersAreKeptIfThereIsNoReference() {
        FileAccess.deleteFolder(home.resolve("solutions"));
        assertThat(replaceUnfinishedLayers(MINE).of(Layer.RAFT)).isEqualTo("mine");
        assertThat(notices).isEmpty();
    }

    @Test
    void unfinishedCodeThatDoesNotCompileIsReplacedBecauseOfItsError() {
        write("lab1-raft/src/main/java/io/multiraft/lab1/Log.java", "\nclass Log {");

        assertThat(replaceUnfinishedLayers(MINE).of(Layer.RAFT)).isEqualTo("reference");
        assertThat(notices).singleElement().asString().contains("does not compile (Log.java:2)");
    }
}
