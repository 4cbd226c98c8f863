// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import com.google.common.collect.Streams;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a check has found, as data. Reports, hints and pages select by its kind, rules and arguments, never by words.
 *
 * @param property the violated property
 * @param facts what has happened; it may consist of several messages of the catalogue
 */
public record Finding(Property property, Text facts) {

    /** The kind of a finding whose words are not in the catalogue, for example that of an instructor's own test. */
    public static final String OTHER_KIND = "other";

    /** The ids of the rules that hold in every step begin like this, for example {@code general.progress}. */
    public static final String GENERAL_RULE_PREFIX = "general.";

    /** The section of the manual that states the general rules. */
    public static final String GENERAL_RULES_SECTION = "docs/programming-model.md#general-rules";

    /** The key of the first message that names a rule of a step, or else that of the first message. */
    public String kind() {
        return firstWithRules()
                .or(() -> facts.parts().findFirst())
                .map(Text::key)
                .orElse(OTHER_KIND);
    }

    /** The rules of the steps of which the code breaks at least one; none if the finding does not show which. */
    public List<String> rules() {
        return firstWithRules().map(Text::rules).orElse(List.of());
    }

    /**
     * The rules that a report names. A symptom such as a stall or a stale read has too many causes for {@link #rules},
     * so it names a general rule instead. So does a crash, unless it has left a {@link Demand} unmet.
     */
    public List<String> reportedRules() {
        return firstWithRules()
                .or(() -> partsWithRules().findFirst())
                .map(Text::rules)
                .orElse(property == Property.CRASH ? List.of(GENERAL_RULE_PREFIX + "returns") : List.of());
    }

    private Optional<Text> firstWithRules() {
        return partsWithRules()
                .filter(part -> !part.rules().get(0).startsWith(GENERAL_RULE_PREFIX))
                .findFirst();
    }

    private Stream<Text> partsWithRules() {
        return facts.parts().filter(part -> !part.rules().isEmpty());
    }

    /** The first message that declares which {@link ActionKind} it is about; empty if none does. */
    public Optional<Text> messageAboutAction() {
        return facts.parts().filter(part -> ActionKind.of(part).isPresent()).findFirst();
    }

    /** The kind of action that the finding is about; empty if it declares none. */
    public Optional<ActionKind> action() {
        return messageAboutAction().flatMap(ActionKind::of);
    }

    /** The labels of the layers of which one has caused the finding; none if it does not narrow them down. */
    public List<String> layers() {
        return Catalogue.find(kind()).map(Catalogue.Entry::layers).orElse(List.of());
    }

    /** What rules, tasks and hints refer to: the {@code mistake} that has led to this finding, or else the finding. */
    public Finding cause(Optional<Mistake> mistake) {
        return new Finding(property, mistake.map(Mistake::facts).orElse(facts));
    }

    /** The values of the arguments with this type. */
    public Stream<Object> valuesOf(Argument.Type type) {
        return facts.arguments().stream()
                .filter(argument -> argument.type() == type)
                .map(Argument::value)
                .distinct();
    }

    /** For each server, client, key, bucket and command that the finding names: whether a sentence is about it. */
    public List<Predicate<Text>> subjects() {
        Stream<Predicate<Text>> values = Stream.of(
                        Argument.Type.SERVER, Argument.Type.CLIENT, Argument.Type.KEY, Argument.Type.BUCKET)
                .flatMap(type -> valuesOf(type).map(value -> sentence -> names(sentence, type, value)));
        Stream<Predicate<Text>> commands = facts.parts()
                .flatMap(part -> part.valueOf("command").stream())
                .distinct()
                .map(command -> sentence -> sentence.contains(command));
        Stream<Predicate<Text>> numberedCommands = commandIdsIn(facts)
                .distinct()
                .map(command -> sentence -> commandIdsIn(sentence).anyMatch(command::equals));
        return Streams.concat(values, commands, numberedCommands).toList();
    }

    /** A client's id and a sequence number tell a command from equal ones, such as a later read of the same key. */
    private record CommandId(Object clientId, Object sequence) {}

    private static Stream<CommandId> commandIdsIn(Text text) {
        return text.parts()
                .flatMap(part -> part
                        .valueOf("clientId")
                        .flatMap(id -> part.valueOf("sequence").map(sequence -> new CommandId(id, sequence)))
                        .stream());
    }

    /**
     * Whether {@code sentence} has {@code value} as an argument of this type. An address counts whatever its role is.
     * Finding the types is slow, so the value is looked up first.
     */
    private static boolean names(Text sentence, Argument.Type type, Object value) {
        if (value instanceof String name) {
            return sentence.contains(name) || (type != Argument.Type.KEY && sentence.mentions(name));
        }
        return sentence.contains(value)
                && new Finding(null, sentence).valuesOf(type).anyMatch(value::equals);
    }

    /** The innermost frame of the code under test that the finding names, such as that of an exception. */
    public Optional<String> frame() {
        return facts.arguments().stream()
                .filter(argument -> argument.name().equals("frame"))
                .map(argument -> argument.value().toString())
                .findFirst();
    }

    /** The numbers of the earlier events of the run that the finding is about. */
    public List<Long> events() {
        return valuesOf(Argument.Type.EVENT).map(Long.class::cast).sorted().toList();
    }
}
