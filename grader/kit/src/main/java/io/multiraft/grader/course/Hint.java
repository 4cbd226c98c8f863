// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.collect.Iterables;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A hint in three levels, from a question to what should be checked. It is a table in a file of {@link Hints}. Its words
 * are in the catalogue: {@code ID.question} and {@code ID.check}. The second level {@linkplain #quotes quotes rules};
 * only a hint that quotes none has {@code ID.why} instead. A table with {@code words} shares the words
 * of the hint with that id. The words must hold for every design, so the methods of the skeleton stand only in the
 * key {@code method}, which has one name or a list.
 *
 * <p>The hint applies to a finding that meets all of the following conditions that the table has:
 *
 * <ul>
 *   <li>{@code property}: the finding violates this property;
 *   <li>{@code kinds}: its facts contain one of these messages;
 *   <li>{@code rules}: all rules that it may break are among these, and there is at least one;
 *   <li>{@code arguments}: it has arguments with these names and values;
 *   <li>{@code in}: it occurred in one of these labs, steps or tests.
 * </ul>
 *
 * A table with {@code begins} explains how to begin that step instead. A general hint with {@code fallback} is tried
 * after those of the labs.
 *
 * @param id for example {@code hints-lab1.voted-twice}
 */
public record Hint(String id, JsonNode table) {

    /** Number of levels. */
    public static final int LEVELS = 3;

    /** This hint for a failure that has broken these {@code rules}. If one of them is the rule of a step, it cites them. */
    public Hint about(List<String> rules) {
        if (Rule.findAll(rules).stream().allMatch(Rule::isGeneral)) {
            return this;
        }
        ObjectNode narrowed = table.asObject().deepCopy();
        rules.forEach(narrowed.putArray("cites")::add);
        return new Hint(id, narrowed);
    }

    boolean isFallback() {
        return table.path("fallback").asBoolean();
    }

    /** Whether this note about the book selects only findings that show the book's mistake itself. */
    public boolean isExact() {
        return table.path("exact").asBoolean();
    }

    /** The words of a note about the book. */
    public Text note() {
        return Text.of(id);
    }

    boolean begins(LabStep step) {
        return table.path("begins").asString().equals(step.name());
    }

    boolean appliesTo(Finding finding, LabStep step, String test) {
        return !table.has("begins")
                && property().map(finding.property()::equals).orElse(true)
                && (kinds().isEmpty() || kinds().stream().anyMatch(finding.facts()::has))
                && (rules().isEmpty() || hasRulesOf(finding))
                && table.path("arguments").properties().stream()
                        .allMatch(argument -> hasArgument(
                                finding, argument.getKey(), argument.getValue().asString()))
                && (where().isEmpty() || where().stream().anyMatch(List.of(test, step.name(), step.lab())::contains));
    }

    /** A question about a wrong result does not help with an exception, even if both break the same rule. */
    private boolean hasRulesOf(Finding finding) {
        return !finding.rules().isEmpty()
                && rules().containsAll(finding.rules())
                && !finding.kind().matches("run\\.(node|code)-threw");
    }

    private static boolean hasArgument(Finding finding, String name, String value) {
        return finding.facts().arguments().stream()
                .anyMatch(argument -> argument.name().equals(name)
                        && argument.value().toString().equals(value));
    }

    Optional<Property> property() {
        return string("property").map(Property::valueOf);
    }

    List<String> kinds() {
        return strings("kinds");
    }

    List<String> rules() {
        return strings("rules");
    }

    List<String> where() {
        return strings("in");
    }

    /** The rules that the second level quotes: those of the key {@code cites}, or else those of the key {@code rules}. */
    List<String> quotes() {
        return strings(table.has("cites") ? "cites" : "rules");
    }

    /**
     * The rules of steps that the hint cites, for example {@code 1A.9}. It cites several if it explains how to tell several
     * causes apart, and none if it does not know the cause.
     */
    public List<String> cites() {
        return quotes().stream().filter(rule -> !new Rule(rule).isGeneral()).toList();
    }

    /** A section of the manual to read, for example {@code docs/lab1-raft.md#1c-persistence}. */
    Optional<String> section() {
        return string("section");
    }

    /** The methods of the skeleton that the hint concerns, for example {@code RaftNode.requestVote}. */
    List<String> methods() {
        return table.path("method").isString() ? List.of(table.get("method").asString()) : strings("method");
    }

    /** The first of the {@link #methods}, which is the main one. */
    public Optional<String> method() {
        return methods().stream().findFirst();
    }

    /** The {@link #methods}, without those that students begin only after the task that {@code test} checks. */
    public List<String> methodsFor(String test) {
        List<LabTask> tasks = LabStep.ALL.stream()
                .flatMap(step -> LabTask.of(step.name()).stream())
                .toList();
        int checked = LabTask.checkedBy(test).map(tasks::indexOf).orElse(tasks.size());
        return methods().stream()
                .filter(method ->
                        Iterables.indexOf(tasks, task -> task.methods().contains(method)) <= checked)
                .toList();
    }

    /**
     * The first of the {@link #methods} that is known to belong to the rule that a failure of {@code test} has broken. For
     * this, the hint must cite a single rule, and the method must be one of the checked task, or else of the task with that rule.
     */
    public Optional<String> methodOfRule(String test) {
        if (cites().size() != 1) {
            return Optional.empty();
        }
        Optional<LabTask> task =
                LabTask.checkedBy(test).or(() -> Rule.find(cites().get(0)).flatMap(Rule::task));
        return methods().stream()
                .filter(name -> task.map(each -> each.methods().contains(name)).orElse(true))
                .findFirst();
    }

    /** The id under which the catalogue has the words. */
    String words() {
        return string("words").orElse(id);
    }

    /** The first level: a question that makes students think about the cause. */
    public Text question() {
        return Text.of(words() + ".question");
    }

    /**
     * The second level, in the reader's language: the rules that the hint cites, or else its own explanation. It ends with
     * the places in the paper and in the manual.
     */
    public String rulesWithReferences() {
        List<Rule> cited = Rule.findAll(quotes());
        List<Text> sentences = new ArrayList<>();
        if (cited.isEmpty()) {
            sentences.add(Text.of(words() + ".why"));
        }
        cited.forEach(rule -> sentences.add(Text.of("course.quoted-rule", rule.quotation())));

        List<Text> places = new ArrayList<>();
        string("paper").ifPresent(paper -> places.add(Text.of("course.in-paper", paper)));
        Stream.concat(cited.stream().map(Rule::section), section().stream())
                .distinct()
                .forEach(section -> places.add(Text.page(section)));
        if (!places.isEmpty()) {
            sentences.add(Text.of("course.see", Text.join("text.join.and", places)));
        }
        return Text.sentences(sentences).shown();
    }

    /** The third level: what students should check. It must be clear without the {@link #methods}. */
    public Text check() {
        return Text.of(words() + ".check");
    }

    private Optional<String> string(String key) {
        return Optional.ofNullable(table.get(key)).map(JsonNode::asString);
    }

    private List<String> strings(String key) {
        return LabDescription.strings(table.path(key)).toList();
    }
}
