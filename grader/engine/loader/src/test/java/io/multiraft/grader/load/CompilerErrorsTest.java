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
        assertThat(errors).doesNotContain("libraries").endsWith("1 error: the code does not compile");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"import lombok.Data; @Data class A {}", "import com.google.common.collect.Lists; class A {}"})
    void whatNeedsALibraryIsExplained(String source) {
        assertThat(errorsOf(source, "UTF-8")).contains("no further libraries");
    }

    @ParameterizedTest
    @ValueSource(strings = {"class A { Object x = Duration.ZERO; }", "class A { Duration x; }"})
    void aMissingImportIsNotBlamedOnALibrary(String source) {
        assertThat(errorsOf(source, "UTF-8"))
                .contains("check the spelling of Duration, and that the file imports it")
                .doesNotContain("libraries");
    }

    @Test
    void fullWidthPunctuationIsNamed() {
        assertThat(errorsOf("class A { int x； }", "UTF-8"))
                .contains("\"fullwidth semicolon\"")
                .doesNotContain("encoding");
    }
}
