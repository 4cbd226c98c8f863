// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.multiraft.grader.files.FileAccess;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompilerErrorsTest {
    @TempDir
    private Path home;

    private String errorsOf(String source, String encoding) {
        SourceTree tree = SourceTree.ofStudent(home, Layer.RAFT);
        byte[] content = ("package io.multiraft.lab1;\n" + source).getBytes(Charset.forName(encoding));
        FileAccess.writeAll(tree.folder(), Map.of("A.java", content));
        return catchThrowableOfType(ImplementationException.class, () -> new LayerCompiler(home).compile(tree))
                .getMessage();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GBK", "Big5", "Shift_JIS"})
    void theRealErrorIsNotBuriedUnderErrorsAboutTheEncoding(String encoding) {
        String errors = errorsOf("// 日志的最大索引 功u\n".repeat(12) + "class A { int x = curentTerm; }", encoding);
        assertThat(errors.lines().findFirst().orElseThrow()).endsWith("lab1/A.java:14: error: cannot find symbol");
        assertThat(errors.lines().filter(line -> line.contains("encoding")))
                .singleElement()
                .asString()
                .contains("A.java", "save the file as UTF-8");
        assertThat(errors).doesNotContain("Java 17").endsWith("1 error: the code does not compile");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "class A { Object x = java.util.List.of(1).getFirst(); }",
                "class A { long x = Math.clamp(1L, 2L, 3L); }",
                "import java.util.*; class A { SequencedMap<A, A> x; }",
                "import lombok.Data; @Data class A {}",
                "import com.google.common.collect.Lists; class A {}",
                "class A { int f(Object o) { return switch (o) { case String s -> 1; default -> 2; }; } }",
                "record A(int x) { boolean f(Object o) { return o instanceof A(int y); } }",
                "class A { java.util.function.IntConsumer c = _ -> {}; }"
            })
    void whatIsNewerThanJava17OrNeedsALibraryIsExplained(String source) {
        assertThat(errorsOf(source, "UTF-8")).contains("Java 17", "no further libraries");
    }

    @ParameterizedTest
    @ValueSource(strings = {"class A { Object x = Duration.ZERO; }", "class A { Duration x; }"})
    void aMissingImportIsNotBlamedOnJava17(String source) {
        assertThat(errorsOf(source, "UTF-8"))
                .contains("check the spelling of Duration, and that the file imports it")
                .doesNotContain("Java 17");
    }

    @Test
    void fullWidthPunctuationIsNamed() {
        assertThat(errorsOf("class A { int x； }", "UTF-8"))
                .contains("\"fullwidth semicolon\"")
                .doesNotContain("encoding");
    }
}
