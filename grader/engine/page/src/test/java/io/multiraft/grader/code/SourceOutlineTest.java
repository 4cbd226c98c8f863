// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.code.SourceOutline.Span;
import io.multiraft.grader.probe.ProbedMethod;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SourceOutlineTest {
    private final SourceOutline outline = new SourceOutline("""
            record Own(int id) {
                final static List<Integer> LIMITS = List.of(1, 2);
                static final String NAME = "}";
                static final int SIZE = 3;
                Own {
                    check(id);
                }
                @Override
                public void run() {
                    later(() -> new TreeMap<Integer, String>()
                            .put(LIMITS.get(Other.SIZE), NAME + OPEN));
                }
                enum State { OPEN }
            }
            """);

    private static ProbedMethod method(String name, Integer... lines) {
        return new ProbedMethod(0, null, "Own", name, List.of(lines), Set.of(), List.of(), 0, 0, false, false);
    }

    @Test
    void aMethodBeginsAfterItsAnnotations() {
        assertThat(outline.find(method("run", 10, 12))).contains(new Span(9, 12));
    }

    @Test
    void aRecordHasItsCompactConstructorButNoAccessorInTheSource() {
        assertThat(outline.find(method("<init>", 5, 6))).contains(new Span(5, 7));
        assertThat(outline.find(method("id", 1))).isEmpty();
    }

    @Test
    void aCommaBetweenTypeArgumentsDoesNotEndALambda() {
        assertThat(outline.find(method("lambda$run$0", 10, 11))).contains(new Span(10, 11));
    }

    @Test
    void theConstantsOfAMethodAreThoseOfItsOwnFileThatAreNoStrings() {
        assertThat(outline.constantsIn(new Span(9, 12))).containsExactly(new Span(2, 2));
    }

    @Test
    void codeThatIsNestedTooDeeplyStillHasItsLines() {
        String nested = "(".repeat(50_000) + "1" + ")".repeat(50_000);
        SourceOutline deep = new SourceOutline("class Own {\nint run() { return " + nested + "; } }");

        assertThat(deep.find(method("run", 2))).isEmpty();
        assertThat(deep.line(1)).isEqualTo("class Own {");
    }
}
