// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data of a finding, from which the page chooses what to show.
 *
 * @param values what a page without a diagram shows
 * @param rules the rules of which the code has broken at least one, in the words of the handout
 */
public record Evidence(List<Argument> arguments, List<Value> values, List<String> rules) {
    private static final int MAX_ARGUMENTS = 100;

    /**
     * A parameter of the finding with its whole value, which may be a list or a phrase.
     *
     * @param name if it begins with {@code expected} or {@code actual}, the value is a result; otherwise an input
     */
    record Value(String name, String words) {}

    /** The data of {@code finding}, with the ids of the {@code rules} that the report names. */
    public static Evidence of(Finding finding, List<String> rules) {
        List<Value> values = new ArrayList<>();
        addValues(finding.facts(), values);
        return new Evidence(
                finding.facts().arguments().stream()
                        .distinct()
                        .limit(MAX_ARGUMENTS)
                        .toList(),
                values.stream().distinct().limit(MAX_ARGUMENTS).toList(),
                Rule.findAll(rules).stream().map(Rule::quotation).toList());
    }

    private static void addValues(Text text, List<Value> values) {
        boolean onlyWraps = text.parts().findFirst().filter(text::equals).isEmpty();
        for (int i = 0; i < text.values().size(); i++) {
            Object value = text.values().get(i);
            if (value instanceof Text inner && (onlyWraps || hasResult(inner))) {
                addValues(inner, values);
            } else if (!onlyWraps && !Text.EMPTY.equals(value)) {
                values.add(new Value(parameters(text).get(i), Text.concat(value).shown()));
            }
        }
    }

    private static boolean hasResult(Text text) {
        return text.parts()
                .flatMap(part -> parameters(part).stream())
                .anyMatch(name -> Stream.of("expected", "actual").anyMatch(name::startsWith));
    }

    private static List<String> parameters(Text text) {
        return Catalogue.find(text.key()).orElseThrow().parameters();
    }
}
