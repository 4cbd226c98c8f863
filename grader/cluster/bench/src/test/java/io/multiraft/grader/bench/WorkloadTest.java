// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    @Test
    void eachBucketGetsAKeyWhateverThePrefixIs() {
        for (int prefix = 0; prefix < 100; prefix++) {
            int keys = 10 + prefix % 3;
            List<List<ByteString>> buckets = new Workload(Workload.Kind.PUT, keys, 1, 10, prefix + "/").keysByBucket();

            assertThat(buckets).hasSize(10).noneMatch(List::isEmpty);
            assertThat(buckets.stream().flatMap(List::stream).distinct()).hasSize(keys);
        }
    }
}
