// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules that a page of the manual states. The build copies the pages into the grader, so a later edit of a student's
 * copy changes no verdict.
 *
 * <p>A rule ends with a label, such as {@code <sub>1A.9, safety</sub>}. It begins with its paragraph or its item of a
 * list, or else after the previous label. A table or a diagram of states that follows belongs to it. Words that end with
 * {@code <sub>1A.9, limit</sub>} are a limit of that rule; such a label can name several rules.
 */
final class Handout {
    /**
     * What the page says about one rule, without Markdown.
     *
     * @param kind the last word of its label
     * @param heading the heading of its section
     * @param table the rows of its table, the titles first; empty if it has none
     */
    record Statement(String kind, String heading, String words, List<List<String>> table) {}

    private static final Pattern NEXT_BLOCK = Pattern.compile("\\n *(?=- )|\\n{2,}");
    private static final Pattern LABEL = Pattern.compile("(?<!`)<sub>([^<]+)[,，] ?([^<,，]+)</sub>");
    private static final Splitter IDS = Splitter.on(CharMatcher.anyOf(",，")).trimResults();
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)]\\([^)]*\\)");
    private static final Pattern CODE_OR_EMPHASIS = Pattern.compile("`([^`]*)`|\\*");
    private static final Pattern TRANSITION = Pattern.compile("(\\S+) --> (\\S+): (.*)");

    private static final Map<String, Handout> PAGES = new ConcurrentHashMap<>();

    private final Language language;
    private final Map<String, Statement> statements = new LinkedHashMap<>();
    private final ListMultimap<String, String> limits = ArrayListMultimap.create();

    /** The page with this path in the repository, or its translation. */
    static Handout of(String page, Language language) {
        return PAGES.computeIfAbsent(
                Text.page(page).in(language), path -> new Handout(FileAccess.resource(Handout.class, path), language));
    }

    Handout(String markdown, Language language) {
        this.language = language;
        List<String> blocks = Splitter.on(NEXT_BLOCK).trimResults().splitToList(markdown.replace("\r", ""));
        String heading = "";
        for (int i = 0; i < blocks.size(); i++) {
            if (blocks.get(i).startsWith("#")) {
                heading = blocks.get(i);
            } else {
                read(blocks.get(i), heading, blocks.subList(i + 1, blocks.size()));
            }
        }
    }

    private void read(String block, String heading, List<String> following) {
        int start = block.startsWith("- ") ? "- ".length() : 0;
        for (Matcher label = LABEL.matcher(block); label.find(); start = label.end()) {
            String words = plain(block.substring(start, label.start()));
            if (isLimit(label)) {
                IDS.split(label.group(1)).forEach(rule -> limits.put(rule, words));
            } else if (statements.containsKey(label.group(1))) {
                throw new IllegalStateException("a handout has two rules with the id " + label.group(1));
            } else {
                statements.put(label.group(1), new Statement(label.group(2), heading, words, tableIn(following)));
            }
        }
    }

    private boolean isLimit(Matcher label) {
        return label.group(2).equals(Text.of("course.limit-label").in(language));
    }

    /** The rows of the first of these {@code blocks} that is no limit; none unless it is a table or a diagram of states. */
    private List<List<String>> tableIn(List<String> blocks) {
        String block =
                blocks.stream().dropWhile(this::hasOnlyLimits).findFirst().orElse("");
        List<List<String>> rows = new ArrayList<>();
        if (block.startsWith("```mermaid\nstateDiagram")) {
            rows.add(List.of(
                    Text.of("course.transition").in(language),
                    Text.of("course.condition").in(language)));
            TRANSITION
                    .matcher(block)
                    .results()
                    .forEach(arrow -> rows.add(List.of(arrow.group(1) + " -> " + arrow.group(2), arrow.group(3))));
        }
        block.lines()
                .filter(line -> line.startsWith("| ") && line.endsWith("|"))
                .forEach(line -> rows.add(Splitter.on('|')
                        .splitToStream(line.substring(1, line.length() - 1))
                        .map(Handout::plain)
                        .toList()));
        return rows;
    }

    private boolean hasOnlyLimits(String block) {
        Matcher first = LABEL.matcher(block);
        return first.find() && isLimit(first);
    }

    private static String plain(String markdown) {
        String text = LINK.matcher(markdown).replaceAll("$1");
        return CharMatcher.whitespace()
                .trimAndCollapseFrom(CODE_OR_EMPHASIS.matcher(text).replaceAll("$1"), ' ');
    }

    /** The ids of its rules, in their order on the page. */
    List<String> rules() {
        return List.copyOf(statements.keySet());
    }

    Optional<Statement> statement(String rule) {
        return Optional.ofNullable(statements.get(rule));
    }

    List<String> limits(String rule) {
        return List.copyOf(limits.get(rule));
    }
}
