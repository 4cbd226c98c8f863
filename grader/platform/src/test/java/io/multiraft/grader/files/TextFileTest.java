// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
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
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE", "GB18030"})
    void byteOrderMarksAndLineEndsDoNotChangeTheText(String encoding) {
        String text = "id,name\n1,王小明\n2,李华\n";
        for (String mark : encoding.startsWith("UTF-32") ? List.of("\uFEFF") : List.of("", "\uFEFF")) {
            for (String end : List.of("\n", "\r\n", "\r")) {
                assertThat(TextFile.read("f", bytes(mark + text.replace("\n", end), encoding)))
                        .isEqualTo(text);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GBK, 李喆",
        "GBK, // 向leader发送RPC",
        "GBK, 张三（重修）",
        "GBK, 學號 姓名 陳大文",
        "windows-1252, José",
        "windows-1252, Jürgen Müller",
        "windows-1252, Conceição",
        "windows-1252, Émile Muñoz",
        "windows-1252, Größe",
        "windows-1252, it’s “late” – 5 €",
        "UTF-8, José Müller",
        "UTF-8, Иван",
        "UTF-8, §5.2 µs",
        "UTF-8, Ελένη",
        "UTF-8, Nguyễn"
    })
    void shortTextsAreReadCorrectly(String encoding, String text) {
        assertThat(TextFile.read("f", bytes(text + "\n", encoding))).isEqualTo(text + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "Big5, 學號 姓名 王小明 李大同",
        "Shift_JIS, 学籍番号と氏名の一覧",
        "windows-1251, Иван Петров сдал работу",
        "EUC-KR, 이 파일은 학생들의 이름과 학번을 담고 있습니다",
        "windows-1250, Łukasz Wąs"
    })
    void anotherEncodingIsRefusedRatherThanMisread(String encoding, String text) {
        assertThatThrownBy(() -> TextFile.read("class.toml", bytes(text, encoding)))
                .hasMessage("the encoding of class.toml cannot be recognised; save the file as UTF-8");
    }

    @Test
    void linesInDifferentEncodingsAreDecodedOneByOne() {
        TextFile file = TextFile.decode(Bytes.concat(bytes("// 选举超时\n", "GBK"), bytes("// § 5 … 任期\nint x;", "UTF-8")));
        assertThat(file.text()).isEqualTo("// 选举超时\n// § 5 … 任期\nint x;");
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
