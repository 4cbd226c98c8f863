// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Cost;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Says what a step that has passed costs: for each rule of cost, the measurement that came closest to its limit. */
final class CostText {
    private static final int RULE_WIDTH = 7;
    private static final int AMOUNTS_WIDTH = 23;

    private CostText() {}

    /** The lines in the reader's language; none without {@code costs}, which begin with the tightest. */
    static List<String> lines(List<Cost> costs) {
        Map<String, Cost> byRule = new LinkedHashMap<>();
        costs.forEach(cost -> byRule.putIfAbsent(cost.rule(), cost));
        List<String> lines = new ArrayList<>();
        if (!costs.isEmpty()) {
            lines.add(Text.format("report.costs"));
        }
        for (Cost cost : byRule.values()) {
            String amounts = Text.format("report.cost", amount(cost.measured(), cost), amount(cost.limit(), cost));
            lines.add("  " + Columns.padded(cost.rule() + " ", RULE_WIDTH)
                    + Columns.padded(amounts + " ", AMOUNTS_WIDTH) + Text.format(cost.what()));
        }
        return lines;
    }

    private static String amount(long value, Cost cost) {
        return cost.isTime()
                ? String.format(Locale.ROOT, "%,.1f ms", value / 1e3).replace(".0 ", " ")
                : String.format(Locale.ROOT, "%,d", value);
    }
}
