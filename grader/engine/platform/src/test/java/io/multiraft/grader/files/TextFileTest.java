// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import io.multiraft.grader.testing.NamedEncoding;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    private static byte[] bytes(String text, String encoding) {
        return text.getBytes(Charset.forName(encoding));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aByteOrderMarkDecidesAndLineEndsDoNotChangeTheText(String encoding) throws Exception {
        String text = "id,name\n1,王小明\n2,李华\n";
        for (String end : List.of("\n", "\r\n", "\r")) {
            byte[] content = bytes("\uFEFF" + text.replace("\n", end), encoding);
            assertThat(TextFile.read("f", content)).isEqualTo(text);
            assertThat(NamedEncoding.with("GBK", () -> TextFile.read("f", content)))
                    .isEqualTo(text);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GBK, 学号 姓名 李喆",
        "Big5, 學號 姓名 王小明 許功蓋",
        "Shift_JIS, 学籍番号と氏名の一覧",
        "windows-1250, Łukasz Wąs",
        "windows-1251, Иван Петров",
        "windows-1252, Jürgen Müller",
        "windows-1254, Ayşe Doğan C:\\ş\\users"
    })
    void anotherEncodingIsRefusedUnlessItIsNamed(String encoding, String text) throws Exception {
        assertThatThrownBy(() -> TextFile.read("roster.csv", bytes(text, encoding)))
                .hasMessageContainingAll("roster.csv is not in UTF-8", "xlsx", "LAB_ENCODING=GBK");
        for (String saved : List.of(encoding, "UTF-8")) {
            assertThat(NamedEncoding.with(encoding, () -> TextFile.read("f", bytes(text, saved))))
                    .isEqualTo(text);
        }
    }

    @Test
    void aNamedEncodingMustExistAndFit() {
        byte[] content = bytes("José\n", "windows-1252");
        assertThatThrownBy(() -> NamedEncoding.with("GBK", () -> TextFile.read("f", content)))
                .hasMessageContaining("neither in UTF-8 nor in GBK");
        assertThatThrownBy(() -> NamedEncoding.with("ANSI ?", () -> TextFile.read("f", content)))
                .hasMessageContaining("\"ANSI ?\", which is no encoding");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GBK", "windows-1254"})
    void aCommentNeverGetsAnEscapeFromItsEncoding(String named) throws Exception {
        byte[] source = bytes("// 成功update\nint x;", "Big5");
        assertThat(NamedEncoding.with(named, () -> TextFile.decode(source).text()))
                .doesNotContain("\\u")
                .endsWith("\nint x;");
    }

    @Test
    void whatIsNoTextFileIsRefusedByName(@TempDir Path folder) {
        assertThatThrownBy(() -> TextFile.read("list.csv", new byte[] {'P', 'K', 3, 4, 0, 0, 8, 0, 0, 9}))
                .hasMessageStartingWith("list.csv is not a text file");
        assertThatThrownBy(() -> TextFile.read(folder)).hasMessageStartingWith(folder + " is a folder");
        assertThatThrownBy(() -> TextFile.read(folder.resolve("x"))).hasMessageStartingWith("there is no file");
    }

    @Property(tries = 300, seed = "1")
    void damagedBytesNeverChangeTheLinesOfCodeAroundThem(@ForAll byte[] comment) {
        byte[] withoutZeros = comment.clone();
        for (int i = 0; i < withoutZeros.length; i++) {
            withoutZeros[i] = withoutZeros[i] == 0 ? 1 : withoutZeros[i];
        }
        byte[] source = Bytes.concat("int a;\n// ".getBytes(UTF_8), withoutZeros, "\nint b;".getBytes(UTF_8));
        assertThat(TextFile.decode(source).text()).startsWith("int a;\n// ").endsWith("\nint b;");
    }
}
