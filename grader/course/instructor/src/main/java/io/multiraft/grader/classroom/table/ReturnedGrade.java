// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.SubmissionResult;
import java.util.List;
import java.util.Objects;

/**
 * A grade as a command has written it to a file, and all that is needed to keep it.
 *
 * @param cell the grade in the table, with its corrections
 * @param points the points after late days, but before corrections. The {@code remarks} are those of these points
 * @param score the points that the tests gave
 * @param attempt the attempt that counted; null if nothing was handed in
 * @param isSet whether a correction in percent gave the grade
 * @param hasAddedPoints whether a correction added points, which were meant for this {@code score}
 * @param named what the rules called the attempt; null if they named none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record ReturnedGrade(
        String cell,
        LabGrade.State state,
        double points,
        PossiblePoints possible,
        List<Remark> remarks,
        double freeDays,
        long score,
        Attempt attempt,
        @JsonProperty("isSet") boolean isSet,
        boolean hasAddedPoints,
        String named) {

    /** The entry for a grade that is {@code plain} before its corrections, and {@code corrected} after them. */
    static ReturnedGrade of(LabGrade plain, LabGrade corrected, Choice choice, double freeDays, String named) {
        return new ReturnedGrade(
                corrected.text(),
                corrected.state(),
                plain.points(),
                plain.possible(),
                plain.notes(),
                freeDays,
                plain.result() == null ? 0 : plain.result().score(),
                choice == null ? null : choice.attempt(),
                corrected.isSet(),
                corrected.hasAddedPoints(),
                named);
    }

    /**
     * Whether this grade stays until the instructor accepts the computed one.
     *
     * @param computed the grade that the facts give now
     * @param entry the same as an entry; null if it is open
     */
    boolean holdsAgainst(LabGrade computed, ReturnedGrade entry, boolean isNewWork) {
        boolean guardsAddedPoints = hasAddedPoints && computed.hasAddedPoints();
        if (computed.isOpen() && computed.hasPercentage()) {
            return true; // the percentage applies to the returned maximum until the new one is known
        } else if (isSet || computed.isSet() || computed.isExcused()) {
            return false; // the instructor has decided this already
        } else if (state == LabGrade.State.EXCUSED) {
            return true;
        } else if ((attempt == null || attempt.lacksWork()) && isNewWork && !guardsAddedPoints) {
            return false; // a first upload counts at once
        } else if (entry == null || (guardsAddedPoints && !hasResultOf(entry))) {
            return true;
        } else if (entry.named != null && !entry.named.equals(named) && !Objects.equals(code(), entry.code())) {
            return false; // the instructor has chosen another attempt
        }
        int change = Long.compare(entry.share(), share());
        return change < 0 || (change > 0 && !Objects.equals(code(), entry.code()));
    }

    /** Whether both have the same points from the tests, out of the same maximum. */
    boolean hasResultOf(ReturnedGrade other) {
        return score == other.score && possible.required() == other.possible.required();
    }

    /** The points in hundredths of a percent, because the maximum can change. */
    private long share() {
        return Math.round(10_000 * grade(null).fractionOfMax());
    }

    /** The hash of the code that was handed in; null if there was none. */
    String code() {
        return attempt == null ? null : attempt.code();
    }

    /** The grade before corrections. {@code result} is that of the attempt, if any. */
    LabGrade grade(SubmissionResult result) {
        return new LabGrade(result, points, possible, state, remarks);
    }
}
