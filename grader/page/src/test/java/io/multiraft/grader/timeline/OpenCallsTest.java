// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.code.GivenCode;
import io.multiraft.grader.code.MethodSources;
import io.multiraft.grader.code.OpenCalls;
import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.Recording;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules by which calls are unfolded, on code whose names say nothing. */
class OpenCallsTest {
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
    private static OpenCalls calls;

    @BeforeAll
    static void record(@TempDir Path home) {
        Recording recording =
                new CounterRuns(home, CounterRuns.SOURCE.replace("void idle() {}", METHODS)).record("idle");
        List<PendingNote> notes = FieldNotes.ofAssignments(recording, Variables.read(List.of()));
        calls = new OpenCalls(
                new RecordedCode(recording.calls(), notes, List.of()),
                new MethodSources(1, GivenCode.NONE),
                MethodCall.NO_BUCKET);
    }

    private static List<String> unfolded(Action action, int maxLines) {
        return calls.choose(calls.lineOf(action), maxLines).open().stream()
                .map(call -> call.method().declaredName())
                .toList();
    }

    @Test
    void theActionComesFirstThenItsCallersItsInputsAndTheOtherEffects() {
        assertThat(unfolded(SETS_TIMER, 100)).containsExactly("d", "c", "idle", "start", "e", "a", "f", "b");
    }

    @Test
    void allInputsOfTheActionComeBeforeThoseOfItsCallers() {
        assertThat(unfolded(Action.calling("Counter.d"), 100)).containsSubsequence("c", "idle", "e", "f", "a");
    }

    @Test
    void theLimitDropsTheLastCallsButNeverTheAction() {
        assertThat(unfolded(SETS_TIMER, 3)).containsExactly("d", "c", "idle");
        assertThat(unfolded(SETS_TIMER, 0)).containsExactly("d");
    }

    @Test
    void withoutAnActionTheCallsWithAnEffectComeFirst() {
        assertThat(unfolded(Action.UNKNOWN, 100)).startsWith("start", "idle", "b", "a");
    }

    @Test
    void thePanelScrollsToTheLineOfTheAction() {
        assertThat(calls.lineOf(SETS_TIMER).orElseThrow().line()).isEqualTo(CounterRuns.lineOf("void idle()") + 4);
    }
}
