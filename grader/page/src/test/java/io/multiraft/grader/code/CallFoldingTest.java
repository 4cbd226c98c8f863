// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.code.EventCode.Call;
import io.multiraft.grader.code.EventCode.Fold;
import io.multiraft.grader.code.EventCode.Note;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CallFoldingTest {
    private static Call call(List<Note> notes) {
        return new Call(0, 0, 1, List.of(1), List.of(), notes, List.of(), Fold.OPEN, false, 0);
    }

    @Test
    void inALongEventTheHandlerAndTheCallsWithNotesStayOpen() {
        TreeMap<Integer, String> source = new TreeMap<>();
        for (int line = 1; line <= 100; line++) {
            source.put(line, "count++;");
        }
        Listing.Method method = new Listing.Method("Node.handle", false, "Node.java", 1, source);
        Note note = new Note(1, EventCode.Kind.FIELD, "count = 1", "count", false);
        List<Call> calls = List.of(call(List.of()), call(List.of()), call(List.of(note)));

        assertThat(CallFolding.apply(calls, List.of(method)))
                .map(Call::fold)
                .containsExactly(Fold.OPEN, Fold.MINOR, Fold.OPEN);
    }
}
