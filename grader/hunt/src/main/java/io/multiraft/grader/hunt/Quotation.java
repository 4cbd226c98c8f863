// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * All that a handout says as one rule, without its Markdown.
 *
 * @param text the paragraph or the item of a list; empty if the rule has only limits
 * @param table the rows of the table or of the diagram of states that belongs to the text, the titles first
 * @param limits what the step's table of limits has for the rule
 */
public record Quotation(String text, List<List<String>> table, List<String> limits) {
    private static final Pattern NEXT_BLOCK = Pattern.compile("\\n(?=- )|\\n{2,}");
    private static final Pattern LABEL = Pattern.compile("<sub>(.*?)</sub>");
    private static final Pattern LABEL_WITH_KIND = Pattern.compile("<sub>([\\w.-]+)[^<]*</sub>");
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)]\\([^)]*\\)");
    private static final Pattern CODE_OR_EMPHASIS = Pattern.compile("`([^`]*)`|\\*");
    private static final Pattern RULE_ID = Pattern.compile("\\d[A-Z]\\.[a-z\\d-]+");
    private static final Pattern TRANSITION = Pattern.compile("(\\S+) --> (\\S+): (.*)");

    /** Cuts the rule {@code id} out of the Markdown of a handout. */
    public static Quotation of(String id, String handout) {
        String withoutKinds = LABEL_WITH_KIND.matcher(handout.replace("\r", "")).replaceAll("<sub>$1</sub>");
        List<String> blocks = Splitter.on(NEXT_BLOCK).trimResults().splitToList(withoutKinds);
        String label = "<sub>" + id + "</sub>";
        List<String> texts = new ArrayList<>();
        List<List<String>> table = new ArrayList<>();
        List<String> limits = new ArrayList<>();
        for (int i = 0; i < blocks.size(); i++) {
            String block = blocks.get(i);
            if (block.contains(label)) {
                texts.add(plain(withoutLaterRules(block, label)));
                table.addAll(illustration(Iterables.get(blocks, i + 1, "")));
            }
            for (List<String> row : rows(block)) {
                if (rulesIn(row).contains(id)) {
                    limits.add(Iterables.getLast(row));
                }
            }
        }
        return new Quotation(String.join(" ", texts), table, limits);
    }

    /** Earlier rules of the same item stay, because the later ones refer to them. */
    private static String withoutLaterRules(String block, String label) {
        int start = block.startsWith("- ") ? "- ".length() : 0;
        int end = block.lastIndexOf(label) + label.length();
        return LABEL.matcher(block).find(end) ? block.substring(start, end) : block.substring(start);
    }

    /** The rows of the block after a rule; none unless it is a diagram of states, or a table other than that of limits. */
    private static List<List<String>> illustration(String block) {
        List<List<String>> rows = rows(block);
        if (block.startsWith("```mermaid\nstateDiagram")) {
            rows.add(List.of(Text.format("hunt.transition"), Text.format("hunt.condition")));
            Matcher arrow = TRANSITION.matcher(block);
            while (arrow.find()) {
                rows.add(List.of(arrow.group(1) + " -> " + arrow.group(2), arrow.group(3)));
            }
        }
        return rows.stream().allMatch(row -> rulesIn(row).isEmpty()) ? rows : List.of();
    }

    private static List<List<String>> rows(String block) {
        List<List<String>> rows = new ArrayList<>();
        for (String line : block.lines().toList()) {
            if (line.startsWith("| ") && line.endsWith("|")) {
                rows.add(Splitter.on('|')
                        .splitToStream(line.substring(1, line.length() - 1))
                        .map(Quotation::plain)
                        .toList());
            }
        }
        return rows;
    }

    private static List<String> rulesIn(List<String> row) {
        return RULE_ID.matcher(row.get(0)).results().map(MatchResult::group).toList();
    }

    private static String plain(String markdown) {
        String text = LINK.matcher(markdown).replaceAll("$1");
        text = LABEL.matcher(text).replaceAll("[$1]");
        text = CODE_OR_EMPHASIS.matcher(text).replaceAll("$1");
        return CharMatcher.whitespace().trimAndCollapseFrom(text, ' ');
    }
}
