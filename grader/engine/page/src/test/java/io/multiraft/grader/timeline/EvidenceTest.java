// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import java.util.List;
import org.junit.jupiter.api.Test;

class EvidenceTest {
    @Test
    void aListIsOneValueWithAllItsItems() {
        Text facts =
                Text.of("page.serves-buckets", 3, Text.list(List.of(7, 7, 8))).asSentence();

        assertThat(Evidence.of(new Finding(Property.HANDOVER, facts), List.of()).values())
                .containsExactly(new Evidence.Value("count", "3"), new Evidence.Value("buckets", "7, 7, 8"));
    }
}
