// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A rule that the code must follow. Its words, its kind, its limits and its task come from the {@link Handout} alone.
 *
 * @param id for example {@code 1A.9}, or {@code general.progress} for a rule that holds in every step
 */
public record Rule(String id) {
    /** The rule with this id, if the manual states it. A stored result can name a rule that no longer exists. */
    public static Optional<Rule> find(String id) {
        return Optional.of(new Rule(id))
                .filter(rule -> rule.isGeneral() || rule.step().isPresent())
                .filter(rule -> rule.handout(Language.ENGLISH).statement(id).isPresent());
    }

    /** Those of the rules with these {@code ids} that the manual states. */
    public static List<Rule> findAll(Collection<String> ids) {
        return ids.stream().flatMap(id -> find(id).stream()).toList();
    }

    /** Whether it holds in every step. */
    public boolean isGeneral() {
        return id.startsWith(Finding.GENERAL_RULE_PREFIX);
    }

    /** The step whose handout has the rule; empty for a general rule. */
    public Optional<LabStep> step() {
        return LabStep.find(id.split("\\.", 2)[0]);
    }

    /** The task that states the rule; empty for a general rule, and in an optional step. */
    public Optional<LabTask> task() {
        return step().stream()
                .flatMap(step -> LabTask.of(step.name()).stream())
                .filter(task -> heading().startsWith("### " + task.step().name() + ", task " + task.number() + " "))
                .findFirst();
    }

    private String heading() {
        return statement(Language.ENGLISH).heading();
    }

    /** The section to read, or its folded part if the rule stands there, as a path in the repository with an anchor. */
    public String section() {
        return statement(Language.ENGLISH)
                .fold()
                .map(anchor -> page() + "#" + anchor)
                .orElseGet(this::sectionOfHeading);
    }

    private String sectionOfHeading() {
        return task().map(LabTask::handout)
                .orElseGet(() -> heading().startsWith("### ") ? subsection() : sectionOfStep());
    }

    private String subsection() {
        String title = heading().substring("### ".length()).toLowerCase(Locale.ROOT);
        return page() + "#" + title.replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private String sectionOfStep() {
        return step().map(LabStep::handout).orElse(Finding.GENERAL_RULES_SECTION);
    }

    private String page() {
        return sectionOfStep().replaceAll("#.*", "");
    }

    private Handout handout(Language language) {
        return Handout.of(page(), language);
    }

    /** An instructor need not translate a rule. */
    private Handout.Statement statement(Language language) {
        return handout(language)
                .statement(id)
                .or(() -> handout(Language.ENGLISH).statement(id))
                .orElseThrow(this::unknown);
    }

    private IllegalStateException unknown() {
        return new IllegalStateException("no handout has the rule " + id);
    }

    /** The worst that can follow if code breaks it. */
    public RuleKind kind() {
        return handout(Language.ENGLISH).kind(id).orElseThrow(this::unknown);
    }

    /** The sentences of the rule, followed by its details from the fine print. */
    public String words(Language language) {
        return Stream.concat(Stream.of(statement(language).words()), handout(language).details(id).stream())
                .collect(Collectors.joining(language == Language.CHINESE ? "" : " "));
    }

    /** The rows of the table that belongs to the rule, the titles first; empty if it has none. */
    public List<List<String>> table(Language language) {
        return handout(language).table(id);
    }

    /** What the tests accept, one sentence or more for each limit. */
    public List<String> limits(Language language) {
        return handout(language).limits(id);
    }

    /** The id, the kind and the words, in the reader's language. */
    public String quotation() {
        return Text.format("course.rule", id, kind().word(), words(Language.current()));
    }

    /** The {@link #quotation} with the limits. */
    public String quotationWithLimits() {
        List<String> limits = limits(Language.current());
        return limits.isEmpty()
                ? quotation()
                : Text.format("course.with-limits", quotation(), String.join(" ", limits));
    }

    /** Where the manual has the rule. */
    public Text place() {
        return Text.of("course.in-handout", id, Text.page(section()));
    }

    /** Whether a bug against this rule teaches little about the protocol. */
    public boolean isBookkeeping() {
        return step().map(step -> LabDescription.named(step.lab()).bookkeepingRules())
                .orElse(List.of())
                .contains(id);
    }

    /** Whether the catalogue has a question and a reason. Without them, no bug hunt is about this rule. */
    public boolean isExplained() {
        return step().isPresent() && Catalogue.find(key("answer")).isPresent();
    }

    /** A question to which the {@link #reason} is the answer, in the reader's language. */
    public String question() {
        return Text.format(key("question"));
    }

    /** Why the rule exists, in the reader's language. */
    public String reason() {
        return Text.format(key("answer"));
    }

    private String key(String part) {
        return step().orElseThrow().lab() + ".rule." + id + "." + part;
    }
}
