// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbeTable;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A page marks only those cases of a switch over patterns that have run. */
class PatternLinesTest {
    private static final String SOURCE = """
            package io.multiraft.lab1;
            public class A implements java.util.function.IntUnaryOperator {
                static int step(Object event) {
                    return switch (event) {
                        case Step(long count) when count < 0 -> 0;
                        case Step(long count) -> 1;
                        case String text when text.isEmpty() -> 5;
                        default -> 2;
                    };
                }
                record Step(long count) {}
                public int applyAsInt(int n) { return step(java.util.List.of(new Step(-1), new Step(1), "", "x").get(n)); }
            }
            """;

    private static final ProbeTable TABLE = new ProbeTable();
    private static IntUnaryOperator code;

    @BeforeAll
    static void load(@TempDir Path home) throws ReflectiveOperationException {
        SourceTree tree = SourceTree.ofStudent(home, Layer.RAFT);
        FileAccess.write(tree.folder().resolve("A.java"), SOURCE);
        CompiledPackage classes = new LayerCompiler(home).compile(tree);
        CompiledSources sources = new CompiledSources(classes);
        code = (IntUnaryOperator) new LayerClassLoader(classes, true)
                .withProbes(classFile -> TABLE.insertInto(classFile, sources::find))
                .loadClass("io.multiraft.lab1.A")
                .getConstructor()
                .newInstance();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | {4, 5}    | {}
            1 | {4, 5, 6} | {5}
            2 | {4, 7}    | {}
            3 | {4, 7, 8} | {7}
            """)
    void aCaseWhoseGuardFailsHasRunInPart(int input, String lines, String partialLines) {
        CallRecorder recorder = new CallRecorder(TABLE, false);
        recorder.start(List.of());
        recorder.during(() -> code.applyAsInt(input));

        MethodCall step = recorder.take().calls().stream()
                .filter(call -> call.method().name().equals("step"))
                .findFirst()
                .orElseThrow();
        assertThat(step.lines()).hasToString(lines);
        assertThat(step.partialLines()).hasToString(partialLines);
    }
}
