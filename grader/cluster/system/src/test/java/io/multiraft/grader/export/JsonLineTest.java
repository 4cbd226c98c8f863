// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonLineTest {
    @ParameterizedTest
    @ValueSource(ints = {0x00, 0x1B, 0x7F, 0x80, 0x85, 0x9B, 0x9F, 0x2028, 0x2029, 0x202E, 0x2067})
    void aControlCharacterIsEscapedAndCanBeImportedAgain(int character) throws JsonLine.InvalidLineException {
        ByteString text = ByteString.copyFromUtf8("a" + Character.toString(character) + "b");
        String line = JsonLine.formatRead(text, Optional.of(text));

        assertThat(JsonLine.formatKey(text)).isEqualTo("{\"key\":\"a\\u%04Xb\"}", character);
        assertThat(line).doesNotContain(Character.toString(character));
        assertThat(JsonLine.parse(line).getKey()).isEqualTo(text);
        assertThat(JsonLine.parse(line).getValue()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"西游记", "a b", "Größe", "$1\\"})
    void aKeyOfPlainTextIsPrintedAsItIs(String key) {
        assertThat(JsonLine.formatKey(ByteString.copyFromUtf8(key))).isEqualTo(key);
    }
}
