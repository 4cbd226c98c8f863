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

class PointsTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void theFileMayBeSavedWithAnyEditor(String encoding, @TempDir Path home) {
        String text = "\uFEFFfirst = 7 \r\n# 第二个测试的分数\r\nsecond\u00A0=\u30000\r\n";
        FileAccess.writeAll(home, Map.of(Points.PROPERTIES, text.getBytes(Charset.forName(encoding))));
        Points points = new Points(
                home,
                Course.of(home),
                List.of(new Points.Usual("first", "1A", 1), new Points.Usual("second", "1A", 1)));
        assertThat(points.pointsOf("first")).isEqualTo(7);
        assertThat(points.pointsOf("second")).isZero();
    }
}
