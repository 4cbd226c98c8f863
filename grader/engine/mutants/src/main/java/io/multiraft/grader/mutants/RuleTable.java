// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;
import com.google.common.reflect.ClassPath;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A page in Markdown that quotes each rule of the handouts, with the tests, findings and mutants that name it. */
public final class RuleTable {
    private static final Pattern ENGLISH_AREA = Pattern.compile("io/multiraft/grader/text/([^_/]+)\\.properties");

    /** The words of a rule are plain text, in which these characters have no special meaning. */
    private static final Pattern MARKUP = Pattern.compile("[\\\\`*_|<>\\[\\]{}]");

    private final SortedSetMultimap<String, String> tests = TreeMultimap.create();
    private final SortedSetMultimap<String, String> findings = TreeMultimap.create();
    private final SortedSetMultimap<String, String> mutants = TreeMultimap.create();

    /**
     * Collects what names each rule. The page may be published, so hidden tests are left out.
     *
     * @throws IllegalArgumentException if a patch cannot be read
     */
    public RuleTable(List<TestCase> gradedTests, List<PatchRepository.Entry> patches) {
        for (TestCase test : gradedTests) {
            if (!test.hidden()) {
                test.rules().forEach(rule -> tests.put(rule, test.name()));
            }
        }
        for (String area : areasOfCatalogue()) {
            Catalogue.area(area).forEach((key, entry) -> entry.rules().forEach(rule -> findings.put(rule, key)));
        }
        for (PatchRepository.Entry patch : patches) {
            rulesOf(patch).forEach(rule -> mutants.put(rule, patch.id()));
        }
    }

    /** Any module can add an area, so only the class path knows all of them. */
    private static List<String> areasOfCatalogue() {
        return FileAccess.unchecked(() -> ClassPath.from(Catalogue.class.getClassLoader())).getResources().stream()
                .map(resource -> ENGLISH_AREA.matcher(resource.getResourceName()))
                .filter(Matcher::matches)
                .map(name -> name.group(1))
                .toList();
    }

    private static List<String> rulesOf(PatchRepository.Entry patch) {
        try {
            return PatchFile.read(patch.file(), PatchFile.Kind.MUTANT).rules();
        } catch (BadPatchException e) {
            throw new IllegalArgumentException(patch.file() + " " + e.getMessage(), e);
        }
    }

    /** The lines of the page, in the reader's language. Its links are relative to the folder of the handouts. */
    public List<String> lines() {
        List<String> lines =
                new ArrayList<>(List.of("# " + Text.format("rules.title"), "", Text.format("rules.introduction")));
        for (LabStep step : LabStep.ALL) {
            String link = "[" + step.title() + "](" + step.handout().replace("docs/", "") + ")";
            lines.addAll(List.of("", "## " + step.name(), "", Text.format("rules.handout", link), ""));
            lines.addAll(List.of(Text.format("rules.columns"), "|---|---|---|---|"));
            step.rules().forEach(rule -> lines.add(row(new Rule(rule))));
        }
        return lines;
    }

    private String row(Rule rule) {
        String quotation = MARKUP.matcher(rule.quotation()).replaceAll("\\\\$0");
        return Stream.of(tests, findings, mutants)
                .map(byRule -> cell(byRule.get(rule.id())))
                .collect(Collectors.joining(" | ", "| " + quotation + " | ", " |"));
    }

    private static String cell(Collection<String> names) {
        return names.isEmpty() ? Text.format("rules.none") : "`" + String.join("`, `", names) + "`";
    }
}
