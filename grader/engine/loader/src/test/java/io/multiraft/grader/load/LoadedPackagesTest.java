// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoadedPackagesTest {
    private static final String RAFT = "io.multiraft.solutions.lab1";

    @Test
    void onlyTheSameClassesWithTheSameVisibilityShareALoader() {
        LoadedPackages packages = new LoadedPackages();
        LayerClassLoader loader = packages.loader(new CompiledPackage("reference", RAFT), true);

        assertThat(packages.loader(new CompiledPackage("reference", RAFT), true))
                .isSameAs(loader);
        assertThat(packages.loader(new CompiledPackage("mutant", RAFT), true)).isNotSameAs(loader);
        assertThat(packages.loader(new CompiledPackage("reference", RAFT), false)
                        .showsFields())
                .isFalse();
        assertThat(loader.showsFields()).isTrue();
    }
}
