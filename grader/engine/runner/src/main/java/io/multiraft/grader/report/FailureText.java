// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Says what went wrong in a run: a short headline, and then each further fact on its own line. */
public final class FailureText {
    /** A message of about 30 words needs no headline. */
    private static final int MAX_HEADLINE_COLUMNS = 180;

    private FailureText() {}

    /** The lines of {@code facts} in the reader's language. The first one is the headline. */
    public static List<String> lines(Text facts) {
        Optional<List<Text>> crash = CrashText.lines(facts);
        if (crash.isPresent()) {
            return crash.get().stream().map(GradeReport.Failure::shownLine).toList();
        }
        String whole = GradeReport.Failure.shownLine(facts);
        if (Columns.width(whole) <= MAX_HEADLINE_COLUMNS || facts.has(FindingTrait.TO_DO)) {
            return List.of(whole);
        }
        List<String> lines = new ArrayList<>();
        int length = 0;
        for (String sentence : facts.shownSentences()) {
            if (length > GradeReport.Failure.MAX_MESSAGE_LENGTH) {
                lines.add("…");
                break;
            }
            lines.add(GradeReport.Failure.shownLine(Text.verbatim(sentence)));
            length += sentence.length();
        }
        return lines;
    }

    /**
     * States the fault with the message that gives the finding its kind. Such a message may begin with the situation, so
     * the summary has as many of its sentences as fit into {@code maxColumns}, and at least one.
     */
    static String summary(Finding finding, int maxColumns) {
        Text facts = finding.facts();
        List<String> sentences =
                finding.property() == Property.CRASH || Columns.width(facts.shown()) <= MAX_HEADLINE_COLUMNS
                        ? lines(facts).subList(0, 1)
                        : lines(facts.sentenceWith(finding.kind()));
        String summary = finding.property() + ": " + sentences.getFirst();
        for (String next : sentences.subList(1, sentences.size())) {
            String longer =
                    Text.sentences(Text.verbatim(summary), Text.verbatim(next)).shown();
            if (Columns.width(longer) > maxColumns) {
                break;
            }
            summary = longer;
        }
        return Columns.shortened(summary, maxColumns);
    }

    /** Prints the first wrong action of the run, then the {@code facts} of the finding, and then what is stuck. */
    static void print(Paragraphs paragraphs, Text facts, Optional<Mistake> mistake, Optional<CodeSummary> recording) {
        Set<String> printed = new HashSet<>();
        BiConsumer<String, Stream<String>> printNew = (label, sentences) -> paragraphs.printAll(
                Text.format(label),
                sentences.map(UntrustedText::printable).filter(printed::add).toList());
        mistake.ifPresent(first -> printNew.accept("report.label-what", first.facts().shownSentences().stream()));
        if (mistake.filter(first -> saysAllOf(first.facts(), facts)).isEmpty()) {
            printNew.accept(mistake.isPresent() ? "page.ui.label-later" : "report.label-what", lines(facts).stream());
        }
        recording
                .map(CodeSummary::question)
                .ifPresent(question -> printNew.accept("page.ui.label-stuck", question.lines()));
    }

    /** Whether a finding only repeats the first wrong action: it has the same rules, and names nothing else. */
    private static boolean saysAllOf(Text mistake, Text finding) {
        Function<Text, List<Object>> values =
                facts -> facts.arguments().stream().map(Argument::value).toList();
        return !Collections.disjoint(new Finding(null, mistake).rules(), new Finding(null, finding).rules())
                && values.apply(mistake).containsAll(values.apply(finding));
    }
}
