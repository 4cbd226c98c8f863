// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.GivenCode;
import io.multiraft.grader.code.ListingBuilder;
import io.multiraft.grader.code.MainLine;
import io.multiraft.grader.code.MethodSources;
import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.Recording;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the code panel opens and what it unfolds, on code whose names say nothing. */
class MainLineTest {
    private static final String METHODS = """
            void idle() { a(); b(); c(); }
            void a() { if (count < 0) count = 0; }
            void b() { count++; }
            void c() { d(e()); }
            void d(long hours) { context.setTimer("t", Duration.ofHours(hours), this::a); }
            long e() { return f() + 1; }
            long f() { return 2; }
            """;
    private static final Action SETS_TIMER = Action.calling("NodeContext.setTimer");
    private static MainLine main;

    @BeforeAll
    static void record(@TempDir Path home) {
        Recording recording =
                new CounterRuns(home, CounterRuns.SOURCE.replace("void idle() {}", METHODS)).record("idle");
        List<PendingNote> notes = FieldNotes.ofAssignments(recording, Variables.read(List.of()));
        main = new MainLine(
                new RecordedCode(recording.calls(), notes, List.of()),
                new MethodSources(1, GivenCode.NONE),
                MethodCall.NO_BUCKET);
    }

    @Test
    void allOfTheStudentsMethodsAreUnfoldedWhereverThePanelOpens() {
        ListingBuilder builder = new ListingBuilder(main.sources(), MethodCall.NO_BUCKET);

        EventCode code = builder.add(main.code(), call -> List.of(), main.orFirstCall(main.lineOf(SETS_TIMER)));

        assertThat(code.calls())
                .filteredOn(call -> call.fold() == EventCode.Fold.OPEN)
                .map(call -> builder.build().methods().get(call.method()).name().replace("Counter.", ""))
                .containsExactly("start", "idle", "a", "b", "c", "e", "f", "d");
    }

    @Test
    void withoutAnActionThePanelScrollsToTheFirstCallWithAnEffect() {
        assertThat(main.orFirstCall(main.lineOf(Action.UNKNOWN)))
                .map(line -> line.call().method().declaredName())
                .containsExactly("start");
    }

    @Test
    void thePanelScrollsToTheLineOfTheAction() {
        assertThat(main.lineOf(SETS_TIMER).orElseThrow().line()).isEqualTo(CounterRuns.lineOf("void idle()") + 4);
    }
}
