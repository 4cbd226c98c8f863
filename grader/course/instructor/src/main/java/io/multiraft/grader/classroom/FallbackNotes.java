// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.submission.RemarkTrait;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Reads from the notes of a stored report whether failed tests have earned points on the reference's lower layers. */
public final class FallbackNotes {

    private FallbackNotes() {}

    private static List<Text> notesOf(GradeReport report) {
        return report == null ? List.of() : StoredText.or(report.noteTexts(), report.notes());
    }

    /** Says how many tests these are, and which layers are the cause; empty if there are none. It names no test. */
    public static Optional<Text> remarkOn(SubmissionResult result) {
        List<Object> layers = notesOf(result.report()).stream()
                .filter(note -> note.is(RemarkTrait.TEST_ON_REFERENCE))
                .map(note -> note.values().get(1))
                .toList();
        return layers.isEmpty()
                ? Optional.empty()
                : Optional.of(Text.of("feedback.on-reference", layers.size(), Text.list(new LinkedHashSet<>(layers))));
    }

    /** Whether the report has the note which says that the lower layers were replaced after any failure, even a lost write. */
    public static boolean mayHideViolation(SubmissionResult result) {
        return notesOf(result.report()).stream().anyMatch(note -> note.has(RemarkTrait.ALL_ON_REFERENCE));
    }

    /** The notes of {@code report}, without the seed in the command that shows a failure. */
    public static List<Text> withoutSeed(GradeReport report) {
        return notesOf(report).stream().map(FallbackNotes::withoutSeed).toList();
    }

    private static Text withoutSeed(Text note) {
        return note.is(RemarkTrait.WITH_SEED)
                ? Text.of("run.try-own-layers", note.values().get(0).toString().replaceFirst(" --seed .*", ""))
                : note;
    }
}
