// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Chooses the rules that the report of a failure prints. The code has broken at least one of them. */
final class BrokenRules {
    /** A longer list of rules that may be broken helps nobody. */
    private static final int MAX_RULES = 2;

    private BrokenRules() {}

    /**
     * The rules of the first wrong action are added to those of the finding if there is room, and never replace them.
     *
     * @param layers the implementation of each layer in the run, by its label
     */
    static List<String> of(GradeReport.Failure failure, LabStep step, Map<String, String> layers) {
        UnaryOperator<List<String>> cited = rules -> ifFew(ofFaultyLayer(
                rules.stream().filter(rule -> isOfOwnCode(rule, step, layers)).toList(), failure, step));
        List<String> ofFinding = preferringUpTo(step, cited.apply(failure.rules()));
        List<String> ofMistake = cited.apply(Stream.ofNullable(failure.mistake())
                .flatMap(mistake -> mistake.rules().stream())
                .filter(rule -> isUpTo(step, rule))
                .toList());
        List<String> both = ifFew(
                Stream.concat(ofMistake.stream(), ofFinding.stream()).distinct().toList());
        return both.isEmpty() ? ofFinding : both;
    }

    /** A test does not need what later steps add, such as compaction, so their rules are no alternative to its own. */
    private static List<String> preferringUpTo(LabStep step, List<String> rules) {
        List<String> known = rules.stream().filter(rule -> isUpTo(step, rule)).toList();
        return known.isEmpty() ? rules : known;
    }

    private static boolean isUpTo(LabStep step, String rule) {
        return stepNameOf(rule).compareTo(step.name()) <= 0;
    }

    /** The run has no code of a later lab, and the reference breaks no rule where it stands in for an earlier one. */
    private static boolean isOfOwnCode(String rule, LabStep step, Map<String, String> layers) {
        return stepOf(rule)
                .filter(ofRule -> !ofRule.lab().equals(step.lab()))
                .map(ofRule -> LabDescription.named(step.lab()).layers().stream()
                        .anyMatch(layer -> ofRule.changes(layer.lab())
                                && (!"reference".equals(layers.get(layer.label()))
                                        || layers.values().stream().allMatch("reference"::equals))))
                .orElse(true);
    }

    /** Empty if there are too many {@code rules}, or if one is a general rule. */
    private static List<String> ifFew(List<String> rules) {
        return rules.size() <= MAX_RULES
                        && rules.stream().allMatch(rule -> stepOf(rule).isPresent())
                ? rules
                : List.of();
    }

    /** The clients of labs 2 and 4 share their findings, for example, but each has its own rules. */
    private static List<String> ofFaultyLayer(List<String> rules, GradeReport.Failure failure, LabStep step) {
        List<String> ofLayer = LabDescription.named(step.lab()).layers().stream()
                .filter(layer -> layer.label().equals(failure.layer()))
                .flatMap(layer -> rules.stream().filter(rule -> isRuleOf(layer, rule)))
                .toList();
        return ofLayer.isEmpty() ? rules : ofLayer;
    }

    private static boolean isRuleOf(Layer layer, String rule) {
        return stepOf(rule).filter(step -> step.changes(layer.lab())).isPresent();
    }

    private static String stepNameOf(String rule) {
        return rule.split("\\.", 2)[0];
    }

    /** Empty for a general rule. */
    private static Optional<LabStep> stepOf(String rule) {
        return LabStep.find(stepNameOf(rule));
    }

    /** A line for each of the {@code rules}, in the reader's language. */
    static List<String> lines(List<String> rules) {
        List<String> lines = new ArrayList<>();
        for (String rule : rules) {
            Text words = stepOf(rule).orElseThrow().describe(rule);
            lines.add(lines.isEmpty() ? words.shown() : Text.format("report.or-rule", words));
        }
        return lines;
    }
}
