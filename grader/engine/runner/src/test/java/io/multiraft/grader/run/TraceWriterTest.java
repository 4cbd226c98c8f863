// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.sim.TraceRecord;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class TraceWriterTest {
    @Test
    void aLongTraceKeepsItsBeginningAndItsEnd() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (TraceWriter trace = new TraceWriter(out, 100, 100)) {
            for (int event = 1; event <= 9; event++) {
                trace.write(new TraceRecord(0, event, "n1", "prints", "line " + event));
            }
        }
        List<String> lines = out.toString(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).hasSize(3);
        assertThat(lines.get(0)).endsWith("line 1");
        assertThat(lines.get(1)).endsWith("lines left out here: 7)");
        assertThat(lines.get(2)).endsWith("line 9");
    }
}
