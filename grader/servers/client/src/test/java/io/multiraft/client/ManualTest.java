// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.multiraft.host.transport.TransportLimits;
import io.multiraft.kv.KvLimits;
import io.multiraft.shard.Key2BucketID;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManualTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final Pattern ROW =
            Pattern.compile("\\| (?:`\"(.*)\"`)? \\| (\\p{XDigit}*) \\| (\\d+) \\| (\\d+) \\| (\\d+) \\|");

    @ParameterizedTest
    @ValueSource(strings = {"docs/other-languages.md", "docs/zh/other-languages.md"})
    void theTestValuesAreThoseOfTheBucketFunction(String page) throws IOException {
        assertThat(ROW.matcher(Files.readString(HOME.resolve(page))).results())
                .hasSize(6)
                .allSatisfy(row -> {
                    ByteString key = ByteString.fromHex(row.group(2));
                    assertThat(row.group(1)).isEqualTo(key.isValidUtf8() ? key.toStringUtf8() : null);
                    assertThat(Hashing.crc32().hashBytes(key.toByteArray()).padToLong())
                            .hasToString(row.group(3));
                    assertThat(Key2BucketID.of(key, 10)).hasToString(row.group(4));
                    assertThat(Key2BucketID.of(key, 1000)).hasToString(row.group(5));
                });
    }

    @Test
    void theExampleDependsOnThisVersion() throws IOException {
        String version = Pattern.compile("<version>(.*?)<")
                .matcher(Files.readString(HOME.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        assertThat(HOME.resolve("docs/examples/client/pom.xml")).content().contains("<labs.version>" + version + "<");
    }

    @ParameterizedTest
    @ValueSource(strings = {"docs/other-languages.md", "docs/zh/other-languages.md"})
    void theLimitsAreThoseOfTheServers(String page) {
        TransportLimits transport = TransportLimits.DEFAULT;
        assertThat(HOME.resolve(page))
                .content(StandardCharsets.UTF_8)
                .contains(
                        "RESOURCE_EXHAUSTED",
                        (KvLimits.DEFAULT.maxKeyBytes() >> 10) + " KiB",
                        (KvLimits.DEFAULT.maxValueBytes() >> 10) + " KiB",
                        ((transport.maxMessageBytes() + transport.maxFrameBytes()) >> 20) + " MiB");
    }
}
