// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import io.multiraft.grader.check.Cost;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Says what a step that has passed costs: for each rule of cost, the measurement that came closest to its limit, and the
 * same measurement for the reference.
 */
final class CostText {
    /** What a grading of the reference with the seed 1 measures. A test of the project keeps this file true. */
    private static final String REFERENCE_FILE = "reference-costs.json";

    private static final int RULE_WIDTH = 7;

    private CostText() {}

    /** The lines in the reader's language; none without {@code costs}, which begin with the tightest. */
    static List<String> lines(List<Cost> costs) {
        return costs.isEmpty() ? List.of() : lines(costs, ofReference());
    }

    private static List<Cost> ofReference() {
        URL file = Resources.getResource(CostText.class, REFERENCE_FILE);
        return List.of(Json.parse(FileAccess.unchecked(() -> Resources.toString(file, UTF_8)), Cost[].class));
    }

    static List<String> lines(List<Cost> costs, List<Cost> ofReference) {
        Map<String, Cost> byRule = new LinkedHashMap<>();
        costs.forEach(cost -> byRule.putIfAbsent(cost.rule(), cost));
        Function<Cost, String> amounts = column(byRule.values(), CostText::amounts);
        Function<Cost, String> comparison = column(byRule.values(), cost -> comparison(cost, ofReference));
        List<String> lines = new ArrayList<>(List.of(Text.format("report.costs")));
        for (Cost cost : byRule.values()) {
            lines.add("  " + Columns.padded(cost.rule() + " ", RULE_WIDTH) + amounts.apply(cost)
                    + comparison.apply(cost) + Text.format(cost.what()));
        }
        return lines;
    }

    /** Pads the {@code cell} of each row to the width of the widest, and a gap. */
    private static Function<Cost, String> column(Collection<Cost> rows, Function<Cost, String> cell) {
        int width = rows.stream().map(cell).mapToInt(Columns::width).max().orElse(0);
        return cost -> Columns.padded(cell.apply(cost), width + 3);
    }

    /** A limit that is a formula can have another value for the reference, and is then shown, too. */
    private static String comparison(Cost cost, List<Cost> ofReference) {
        return ofReference.stream()
                .filter(other ->
                        other.rule().equals(cost.rule()) && other.what().equals(cost.what()))
                .findFirst()
                .map(other -> other.limit() == cost.limit() ? amount(other.measured(), other) : amounts(other))
                .map(amount -> Text.format("report.cost-of-reference", amount))
                .orElse("");
    }

    private static String amounts(Cost cost) {
        return Text.format("report.cost", amount(cost.measured(), cost), amount(cost.limit(), cost));
    }

    private static String amount(long value, Cost cost) {
        return cost.isTime()
                ? String.format(Locale.ROOT, "%,.1f ms", value / 1e3).replace(".0 ", " ")
                : String.format(Locale.ROOT, "%,d", value);
    }
}
