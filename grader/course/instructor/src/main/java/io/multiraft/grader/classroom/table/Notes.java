// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** What a calculation has to say besides the grades. Only the {@code decisions} are printed with each table. */
public record Notes(List<String> decisions, List<GradeTable.Detail> details) {
    Notes() {
        this(new ArrayList<>(), new ArrayList<>());
    }

    /** Adds something that the instructor has to decide or to do. */
    void toDecide(String note) {
        decisions.add(UntrustedText.printable(note));
    }

    /** Adds something that needs no decision, and concerns everybody. */
    void toExplain(String detail) {
        toExplain(/* key= */ null, detail);
    }

    /** The same for the row {@code key}. */
    void toExplain(String key, String detail) {
        details.add(new GradeTable.Detail(key, UntrustedText.printable(detail)));
    }

    /** The first few of {@code names}, and the number of the others. */
    static String some(Collection<String> names) {
        int shown = 10;
        return names.stream()
                        .limit(shown)
                        .collect(Collectors.joining(names.stream().anyMatch(name -> name.contains(",")) ? "; " : ", "))
                + (names.size() > shown ? " and " + (names.size() - shown) + " more" : "");
    }
}
