// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.grader.listing.rpc.KeyAndValue;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.Operation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImportFileTest {
    private static String lineOf(int number) {
        return "{\"key\":\"键" + number + "\",\"value\":\"v\"}";
    }

    private static long check(byte[] content) throws IOException {
        try (CheckedImport puts = new CheckedImport()) {
            puts.read("f", new ByteArrayInputStream(content), keys -> {});
            return puts.size();
        }
    }

    @Test
    void anyBytesSurviveALine() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] key = new byte[random.nextInt(4)];
            random.nextBytes(key);
            ByteString text = ByteString.copyFromUtf8(Character.toString(i) + "😀\uFEFF\uFFFD");
            KeyAndValue entry = KeyAndValue.newBuilder()
                    .setKey(ByteString.copyFrom(key))
                    .setValue(text.concat(ByteString.copyFrom(key)))
                    .build();
            LineInput lines = new LineInput(
                    ByteString.copyFromUtf8(JsonLine.format(entry)).newInput());
            assertThat(JsonLine.parse(lines.next()))
                    .isEqualTo(KvCommands.command(Operation.PUT, entry.getKey(), entry.getValue()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarksAllLineEndsAndEmptyLinesAreAccepted(String encoding) throws IOException {
        assertThat(check(("\uFEFF" + lineOf(1) + "\r\n\r\n \t\n\uFEFF" + lineOf(2) + "\r" + lineOf(3))
                        .getBytes(Charset.forName(encoding))))
                .isEqualTo(3);
        assertThat(check(new byte[0])).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"key":"a","value":"b"                      | JSON object
            {"key":"a","value":"b"}{}                   | JSON object
            ["a","b"]                                   | JSON object
            {"key":"a"}                                 | value is missing
            {"key":"a","value":null}                    | must be a string
            {"key":"a","keyBase64":"YQ==","value":""}   | key is given twice
            {"key":"a","valueBase64":"?"}               | not valid Base64
            {"key":"a","value":"","ttl":"1"}            | "ttl" is unknown
            {"key":"a","value":"café"}                  | not valid text
            """)
    void aDamagedLineIsNamed(String line, String problem) {
        assertThatThrownBy(() -> check(("\r\n\n" + line).getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContainingAll("f, line 3: ", problem);
    }

    @Test
    void theLimitsAreThoseOfTheStore() throws IOException {
        IntFunction<byte[]> line =
                size -> ("{\"key\":\"\",\"value\":\"" + "x".repeat(size) + "\"}").getBytes(StandardCharsets.UTF_8);
        assertThat(check(line.apply(512 << 10))).isOne();
        assertThatThrownBy(() -> check(line.apply((512 << 10) + 1))).hasMessageContaining("524289 bytes");
        assertThatThrownBy(() -> check(line.apply(5 << 20))).hasMessageContaining("line 1: the line has more than");
    }
}
