// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CompiledLayersTest {

    @Test
    void mayBeEmptyForATestThatIsNotRun() {
        CompiledLayers none = new CompiledLayers(Map.of());

        assertThat(none.layers()).isEmpty();
        assertThat(none.with(new CompiledPackage("a", "io.multiraft.lab1")).layers())
                .isEmpty();
    }

    @Test
    void replacingAPackageReplacesAllItsLayers() {
        CompiledLayers original = new CompiledLayers(Map.of(
                Layer.RAFT, new CompiledPackage("raft", "io.multiraft.lab1"),
                Layer.KV, new CompiledPackage("kv", "io.multiraft.lab2"),
                Layer.KV_CLIENT, new CompiledPackage("kv", "io.multiraft.lab2")));

        CompiledLayers replaced = original.with(new CompiledPackage("other", "io.multiraft.lab2"));

        assertThat(replaced.layers())
                .containsEntry(Layer.RAFT, new CompiledPackage("raft", "io.multiraft.lab1"))
                .containsEntry(Layer.KV, new CompiledPackage("other", "io.multiraft.lab2"))
                .containsEntry(Layer.KV_CLIENT, new CompiledPackage("other", "io.multiraft.lab2"));
    }
}
