// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.List;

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

    List<String> decisions() {
        return decisions;
    }

    List<GradeTable.Detail> details() {
        return details;
    }
}
