// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.shard.Key2BucketID;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The last demonstration of lab 4 must move data. A new cluster gives the buckets 0 to 4 of ten to group 1. */
class DemonstrationTest {
    private static final Pattern PUT = Pattern.compile("\\./lab kv put (\\w+) ");

    @Test
    void oneKeyMovesAndAnotherStays() throws IOException {
        String handout = Files.readString(GraderSources.HOME.resolve("docs/lab4-shardkv.md"));

        assertThat(handout).contains("./lab config leave 1 ");
        assertThat(PUT.matcher(handout).results())
                .map(put -> Key2BucketID.of(ByteString.copyFromUtf8(put.group(1)), 10))
                .containsExactly(0, 7);
    }
}
