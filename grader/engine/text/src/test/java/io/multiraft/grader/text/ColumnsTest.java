// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ColumnsTest {
    @Test
    void aChineseCharacterTakesTwoColumns() {
        assertThat(Columns.width("n1 失败。é\u0301𠮷")).isEqualTo(12);
        assertThat(Columns.row(List.of(-6, 6), "任期", "索引")).isEqualTo("任期     索引");
        assertThat(Columns.shortened("服务器投票", 8)).isEqualTo("服务器…");
    }

    @Test
    void englishIsBrokenAtSpacesAndALongWordStaysWhole() {
        assertThat(Columns.wrapped("n1 has voted docs/lab1-raft.md twice", 12))
                .containsExactly("n1 has voted", "docs/lab1-raft.md", "twice");
    }

    @Test
    void chineseIsBrokenAnywhereButNotBeforeAFullStopOrAfterAnOpeningBracket() {
        assertThat(Columns.wrapped("任期不同。请看（commitIndex）的值", 8)).containsExactly("任期不", "同。请看", "（commitIndex）", "的值");
    }
}
