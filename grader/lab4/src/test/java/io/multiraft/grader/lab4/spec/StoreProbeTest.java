// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.kv.KvLimits;
import io.multiraft.service.StateReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreProbeTest {
    /** Rule 2C.6 allows this, however large the bucket is. */
    @Test
    void aStoreThatReloadsItsValuesIsNotChargedForTheReads() {
        List<String> events = new ArrayList<>();
        StoreWrapper reloading = new StoreWrapper(PairTable.REFERENCE.kvStore().create(KvLimits.DEFAULT)) {
            @Override
            public void stateReplaced(StateReader state) {
                events.add("reload");
            }
        };
        StoreProbe probe = new StoreProbe(reloading, key -> List.of(), new HashSet<>(), reads -> {
            events.add("stop counting");
            reads.run();
            events.add("count again");
        });

        probe.stateReplaced(/* state= */ null);

        assertThat(events).containsExactly("stop counting", "reload", "count again");
    }
}
