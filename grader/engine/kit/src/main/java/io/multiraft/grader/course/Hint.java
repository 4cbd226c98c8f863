// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.ExceptionTrait;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A question about a failure, and what to check. It is a table in a file of {@link Hints}. Its words are in the catalogue:
 * {@code ID.question} and {@code ID.check}. A hint that {@linkplain #quotes quotes} no rule also has {@code ID.why}. A
 * table with {@code words} shares the words of the hint with that id. The words must hold for every design, and for
 * every finding that the table selects. The key {@code method} names the method of the skeleton with which a step
 * begins, or into which a hunt may plant a bug against the hint's rules.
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
                && !ExceptionTrait.THROWN.isDeclaredBy(finding.kind());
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

    /** The rules that explain the hint: those of the key {@code cites}, or else those of the key {@code rules}. */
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

    /** The method of the skeleton that the hint concerns, for example {@code RaftNode.requestVote}. */
    public Optional<String> method() {
        return string("method");
    }

    /** The id under which the catalogue has the words. */
    String words() {
        return string("words").orElse(id);
    }

    /** The first level: a question that makes students think about the cause. */
    public Text question() {
        return Text.of(words() + ".question");
    }

    /** The second level of the hint for a failure whose report has quoted the {@code reported} rules. */
    public Text explanation(List<String> reported) {
        return Text.sentences(reason(reported), check(), references(reported));
    }

    /** The rules that the hint quotes, except for the {@code reported} ones; or else its own reason. */
    public Text reason(List<String> reported) {
        return quotes().isEmpty()
                ? Text.of(words() + ".why")
                : Text.sentences(furtherRules(reported).stream()
                        .map(rule -> Text.of("course.quoted-rule", rule.quotation()))
                        .toList());
    }

    /** The places in the paper and in the manual, except for those of the {@code reported} rules. */
    public Text references(List<String> reported) {
        List<String> known = Rule.findAll(reported).stream().map(Rule::section).toList();
        List<Text> places = new ArrayList<>();
        string("paper").ifPresent(paper -> places.add(Text.of("course.in-paper", paper)));
        Stream.concat(furtherRules(reported).stream().map(Rule::section), section().stream())
                .distinct()
                .filter(section -> !known.contains(section))
                .forEach(section -> places.add(Text.page(section)));
        return places.isEmpty() ? Text.EMPTY : Text.of("course.see", Text.join("text.join.and", places));
    }

    private List<Rule> furtherRules(List<String> reported) {
        return Rule.findAll(
                quotes().stream().filter(rule -> !reported.contains(rule)).toList());
    }

    /** What students should check. */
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
