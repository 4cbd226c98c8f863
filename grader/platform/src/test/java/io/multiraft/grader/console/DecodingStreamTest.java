// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class DecodingStreamTest {
    @Test
    void aCharacterMayArriveInSeveralWrites() {
        StringBuilder shown = new StringBuilder();
        DecodingStream stream = new DecodingStream(shown::append);
        for (byte each : "北京 😀".getBytes(StandardCharsets.UTF_8)) {
            stream.write(each);
        }
        stream.write(new byte[] {(byte) 0xFF, 'x'}, 0, 2);
        assertThat(shown).hasToString("北京 😀\uFFFDx");
    }
}
