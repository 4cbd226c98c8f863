// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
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
import java.util.stream.Stream;

/**
 * The rules that a page of the manual states. The build copies the pages of {@code src/main/handouts.txt} into the
 * grader, so a later edit of a student's copy changes no verdict.
 *
 * <p>A rule ends with a label, such as {@code <sub>1A.9, safety</sub>}. It begins with its paragraph or its item of a
 * list, or else after the previous label. Three other labels add a {@link Part} to a rule, wherever they stand.
 */
final class Handout {
    /**
     * What the page says about one rule, without Markdown.
     *
     * @param kind the last word of its label
     * @param heading the heading of its section
     * @param fold the anchor of the folded part that has the rule; empty in the open text
     */
    record Statement(String kind, String heading, Optional<String> fold, String words) {}

    /** What a label such as {@code <sub>1A.9, limit</sub>} adds to its rule. Such a label can name several rules. */
    private enum Part {
        /** The words before the label continue the rule. */
        DETAIL("course.detail-label"),
        /** The words before the label say what the tests accept. */
        LIMIT("course.limit-label"),
        /** The next block is a table or a diagram of states. */
        TABLE("course.table-label");

        private final String key;

        Part(String key) {
            this.key = key;
        }

        static Optional<Part> labelled(String word, Language language) {
            return Stream.of(values())
                    .filter(part -> Text.of(part.key).in(language).equals(word))
                    .findFirst();
        }
    }

    private static final Pattern NEXT_BLOCK = Pattern.compile("\\n *(?=- )|\\n{2,}");
    private static final Pattern LABEL = Pattern.compile("(?<!`)<sub>([^<]+)[,，] ?([^<,，]+)</sub>");
    private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");
    private static final Splitter IDS = Splitter.on(CharMatcher.anyOf(",，")).trimResults();
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)]\\([^)]*\\)");
    private static final Pattern CODE_OR_EMPHASIS = Pattern.compile("`([^`]*)`|\\*");
    private static final Pattern TRANSITION = Pattern.compile("(\\S+) --> (\\S+): (.*)");

    private static final Map<String, Handout> PAGES = new ConcurrentHashMap<>();

    private final String path;
    private final Language language;
    private final Map<String, Statement> statements = new LinkedHashMap<>();
    private final ListMultimap<String, String> details = ArrayListMultimap.create();
    private final ListMultimap<String, String> limits = ArrayListMultimap.create();
    private final ListMultimap<String, List<String>> tables = ArrayListMultimap.create();

    /** The page with this path in the repository, or its translation. */
    static Handout of(String page, Language language) {
        return PAGES.computeIfAbsent(
                Text.page(page).in(language),
                path -> new Handout(path, FileAccess.resource(Handout.class, path), language));
    }

    Handout(String path, String markdown, Language language) {
        this.path = path;
        this.language = language;
        List<String> blocks = Splitter.on(NEXT_BLOCK).trimResults().splitToList(markdown.replace("\r", ""));
        String heading = "";
        Optional<String> fold = Optional.empty();
        for (int i = 0; i < blocks.size(); i++) {
            String block = blocks.get(i);
            if (block.startsWith("#")) {
                heading = block;
            } else if (block.startsWith("<details>") || block.equals("</details>")) {
                fold = ANCHOR.matcher(block).results().findFirst().map(anchor -> anchor.group(1));
            } else {
                read(block, heading, fold, Iterables.get(blocks, i + 1, ""));
            }
        }
    }

    private void read(String block, String heading, Optional<String> fold, String nextBlock) {
        int start = block.startsWith("- ") ? "- ".length() : 0;
        for (Matcher label = LABEL.matcher(block); label.find(); start = label.end()) {
            String ids = label.group(1);
            String words = plain(block.substring(start, label.start()));
            Optional<Part> part = Part.labelled(label.group(2), language);
            if (part.isPresent()) {
                IDS.split(ids).forEach(rule -> add(rule, part.get(), words, nextBlock));
            } else if (statements.put(ids, new Statement(label.group(2), heading, fold, words)) != null) {
                throw new IllegalArgumentException(Text.format("course.rule-twice", path, ids));
            }
        }
    }

    private void add(String rule, Part part, String words, String nextBlock) {
        switch (part) {
            case DETAIL -> details.put(rule, words);
            case LIMIT -> limits.put(rule, words);
            case TABLE -> tables.putAll(rule, rowsOf(nextBlock));
        }
    }

    private List<List<String>> rowsOf(String block) {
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

    /** The kind that the label of {@code rule} names; empty if the page lacks the rule. */
    Optional<RuleKind> kind(String rule) {
        return statement(rule).map(statement -> kindNamed(statement.kind(), rule));
    }

    private RuleKind kindNamed(String label, String rule) {
        for (RuleKind kind : RuleKind.values()) {
            if (kind.word().in(language).equals(label)) {
                return kind;
            }
        }
        Text known = Text.list(Stream.of(RuleKind.values()).map(RuleKind::word).toList());
        throw new IllegalArgumentException(
                Text.format("course.no-such-rule-kind", path, rule, label, known.in(language)));
    }

    List<String> details(String rule) {
        return List.copyOf(details.get(rule));
    }

    List<String> limits(String rule) {
        return List.copyOf(limits.get(rule));
    }

    /** The rows of the rule's table, the titles first; empty if it has none. */
    List<List<String>> table(String rule) {
        return List.copyOf(tables.get(rule));
    }
}
