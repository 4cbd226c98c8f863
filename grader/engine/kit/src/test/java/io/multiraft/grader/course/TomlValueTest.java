// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TomlValueTest {
    @TempDir
    private Path folder;

    private int number(String value) {
        Path file = folder.resolve("course.toml");
        FileAccess.write(file, "points = " + value);
        return TomlValue.read(file, "course.toml").get("points").wholeNumber(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"30", "30.0", "'30'", "' 30 '"})
    void aNumberMayBeWrittenAsText(String value) {
        assertThat(number(value)).isEqualTo(30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1e999", "nan", "'3 0'", "[30]", "true", "99999999999999999999"})
    void anythingElseGetsOneLine(String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> number(value)).withMessageStartingWith("course.toml:1: ");
    }
}
