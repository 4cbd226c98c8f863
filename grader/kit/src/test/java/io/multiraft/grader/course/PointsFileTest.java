// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PointsFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "GB18030"})
    void theFileMayBeSavedWithAnyEditor(String encoding, @TempDir Path home) {
        String text = "\uFEFFfirst = 7 \r\n# 第二个测试的分数\r\nsecond\u00A0=\u30000\r\n";
        FileAccess.writeAll(home, Map.of(PointsFile.PATH, text.getBytes(Charset.forName(encoding))));
        PointsFile points = new PointsFile(home, List.of("first", "second"));
        assertThat(points.pointsOf("first", 1)).isEqualTo(7);
        assertThat(points.pointsOf("second", 1)).isZero();
    }
}
