// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdentityHashUsesTest {
    @Test
    void onlyIteratedTablesWithIdentityKeysAndDirectUsesAreFound(@TempDir Path home) {
        SourceTree tree = SourceTree.ofStudent(home, Layer.RAFT);
        FileAccess.write(tree.folder().resolve("A.java"), """
                package io.multiraft.lab1; import java.util.*;
                class A { enum Role { X } record Key(Role role) {} record Id(long id) {} class Seen {}
                  void waiters(List<A> all) { for (A each : new HashSet<>(all)) {} }
                  Map<Key, Long> byKey = new HashMap<>(); Object values = byKey.values();
                  Object callbacks(List<Runnable> all) { return new ArrayList<>(Set.copyOf(all)); }
                  int timeout() { return this.hashCode(); }
                  Set<Seen> onlyAsked = new HashSet<>(); boolean known = onlyAsked.contains(null);
                  Object byValue = new HashMap<Id, A>().values(), byText = new HashSet<String>().stream();
                  Object ordered = new LinkedHashSet<A>().stream(), roles = EnumSet.of(Role.X).stream();
                  Object sized() { Set<A> all = HashSet.newHashSet(3); return all.stream(); }
                }
                """);
        CompiledLayers classes = new CompiledLayers(Map.of(Layer.RAFT, new LayerCompiler(home).compile(tree)));
        assertThat(IdentityHashUses.in(classes))
                .containsExactly("A.java:3", "A.java:4", "A.java:5", "A.java:6", "A.java:10");
    }
}
