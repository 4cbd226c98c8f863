// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CompiledLayersTest {

    private static CompiledPackage compiled(String packageName, String folder) {
        return new CompiledPackage(folder, packageName);
    }

    @Test
    void mayBeEmptyForATestThatIsNotRun() {
        CompiledLayers none = new CompiledLayers(Map.of());

        assertThat(none.layers()).isEmpty();
        assertThat(none.with(compiled("io.multiraft.lab1", "a")).layers()).isEmpty();
    }

    @Test
    void replacingAPackageReplacesAllItsLayers() {
        CompiledLayers original = new CompiledLayers(Map.of(
                Layer.RAFT, compiled("io.multiraft.lab1", "raft"),
                Layer.KV, compiled("io.multiraft.lab2", "kv"),
                Layer.KV_CLIENT, compiled("io.multiraft.lab2", "kv")));

        CompiledLayers replaced = original.with(compiled("io.multiraft.lab2", "other"));

        assertThat(replaced.layers())
                .containsEntry(Layer.RAFT, compiled("io.multiraft.lab1", "raft"))
                .containsEntry(Layer.KV, compiled("io.multiraft.lab2", "other"))
                .containsEntry(Layer.KV_CLIENT, compiled("io.multiraft.lab2", "other"));
    }
}
