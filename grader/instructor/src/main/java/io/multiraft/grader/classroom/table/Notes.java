// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** What a calculation has to say besides the grades. Only what needs a decision is printed with each table. */
final class Notes {
    private final List<String> decisions = new ArrayList<>();
    private final List<GradeTable.Detail> details = new ArrayList<>();

    /** Adds something that the instructor has to decide or to do. */
    void toDecide(String note) {
        decisions.add(UntrustedText.printable(note));
    }

    /** Adds something that {@code ./lab class explain} shows for everybody. */
    void toExplain(String detail) {
        toExplain(/* key= */ null, detail);
    }

    /** Adds something that it shows for the row {@code key}. */
    void toExplain(String key, String detail) {
        details.add(new GradeTable.Detail(key, detail));
    }

    /** The first few of {@code names}, and the number of the others. */
    static String some(List<String> names) {
        int shown = 10;
        return names.stream()
                        .limit(shown)
                        .collect(Collectors.joining(names.stream().anyMatch(name -> name.contains(",")) ? "; " : ", "))
                + (names.size() > shown ? " and " + (names.size() - shown) + " more" : "");
    }

    List<String> decisions() {
        return decisions;
    }

    List<GradeTable.Detail> details() {
        return details;
    }
}
