// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A message whose words are not chosen yet: a key of the {@link Catalogue}, and a value for each of its parameters.
 * Code selects texts by their {@link Trait}s and arguments; {@link #shown} chooses the words.
 *
 * <p>A value is a {@code Long}, a {@code String} or another text. A string may come from the code under test, so it is
 * only ever inserted, never interpreted.
 */
public final class Text {
    /** The pattern of a key with this prefix stands between any number of values. */
    static final String JOIN = "text.join.";

    static final String SENTENCE = "text.sentence";
    static final String CAPITALIZED = "text.capitalized";
    private static final String SENTENCES = "text.join.sentences";
    private static final String OWN_KEYS = "text.";
    private static final String PAGES = "docs/";
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[^\\w-]+");

    /** No words at all. Joined texts leave it out. */
    public static final Text EMPTY = concat();

    private static final Pattern RULE = Pattern.compile("\\w{1,20}\\.[\\w-]{1,40}");

    private final String key;
    private final List<Object> values;

    /** See {@link #breaking}; empty if the catalogue decides. */
    private final List<String> brokenRules;

    private Text(String key, Object[] values) {
        this(key, values, List.of());
    }

    private Text(String key, Object[] values, List<String> brokenRules) {
        Object[] copy = new Object[values.length];
        for (int i = 0; i < copy.length; i++) {
            copy[i] = snapshotOf(values[i]);
        }
        this.key = key;
        this.values = List.of(copy);
        this.brokenRules = brokenRules;
    }

    private static Object snapshotOf(Object value) {
        if (value instanceof Long || value instanceof Text) {
            return value;
        }
        return value instanceof Integer number ? (Object) number.longValue() : String.valueOf(value);
    }

    /**
     * The message {@code key}, with values in the order of its parameters. Whole numbers and texts are kept; other
     * values become strings.
     */
    public static Text of(String key, Object... values) {
        return new Text(key, values);
    }

    /** The message {@code key} as it is {@link #shown}, for output that nothing examines or stores. */
    public static String format(String key, Object... values) {
        return of(key, values).shown();
    }

    /** The English words of the message {@code key}, for a string that is part of a simulation or is stored. */
    public static String english(String key, Object... values) {
        return of(key, values).toString();
    }

    /** Words that are not in the catalogue: a name, or a sentence of an instructor or of the code under test. */
    public static Text verbatim(Object words) {
        return of("text.verbatim", words);
    }

    /** The path of a page below {@code docs}, perhaps with an anchor. Its translations have the same anchors. */
    public static Text page(String path) {
        return path.startsWith(PAGES) ? of("text.page", path.substring(PAGES.length())) : verbatim(path);
    }

    /** The sentences, one after the other. */
    public static Text sentences(Text... sentences) {
        return sentences(List.of(sentences));
    }

    /** The sentences, one after the other. */
    public static Text sentences(Collection<Text> sentences) {
        return join(SENTENCES, sentences);
    }

    /** The items, separated by commas. */
    public static Text list(Collection<?> items) {
        return join("text.join.comma", items);
    }

    /** The parts without anything between them. */
    public static Text concat(Object... parts) {
        return join("text.join.nothing", Arrays.asList(parts));
    }

    /** The items, with the message {@code separator} between them. Its key begins with {@code text.join.}. */
    public static Text join(String separator, Collection<?> items) {
        return new Text(
                separator,
                items.stream()
                        .filter(item -> !(item instanceof Text text && text.isEmpty()))
                        .toArray());
    }

    /** This text with a full stop, unless it is empty or already ends like a sentence. */
    public Text asSentence() {
        return isEmpty() || key.equals(SENTENCE) ? this : of(SENTENCE, this);
    }

    /** This text, beginning with a capital letter. */
    public Text capitalized() {
        return isEmpty() ? this : of(CAPITALIZED, this);
    }

    /** Whether this text joins nothing. */
    public boolean isEmpty() {
        return values.isEmpty() && key.startsWith(JOIN);
    }

    /** The key in the catalogue. */
    public String key() {
        return key;
    }

    /** The values, in the order of the parameters. */
    public List<Object> values() {
        return values;
    }

    /** This message and those in its values, in this order, without the ones that only join or wrap others. */
    public Stream<Text> parts() {
        Stream<Text> inner =
                values.stream().flatMap(value -> value instanceof Text text ? text.parts() : Stream.empty());
        return key.startsWith(OWN_KEYS) ? inner : Stream.concat(Stream.of(this), inner);
    }

    /** Whether this message itself declares {@code trait}. */
    public boolean is(Trait trait) {
        return trait.isDeclaredBy(key);
    }

    /** Those of the {@link #parts} that declare {@code trait}. */
    public Stream<Text> partsWith(Trait trait) {
        return parts().filter(part -> part.is(trait));
    }

    /** Whether one of the {@link #parts} declares {@code trait}. */
    public boolean has(Trait trait) {
        return partsWith(trait).findAny().isPresent();
    }

    /** Whether this text consists of {@link #sentences}. */
    public boolean joinsSentences() {
        return key.equals(SENTENCES) && !values.isEmpty();
    }

    /** Whether one of the {@link #parts} is the message {@code partKey}. */
    public boolean has(String partKey) {
        return parts().anyMatch(part -> part.key.equals(partKey));
    }

    /** Of the {@link #sentences} that this text joins, the first that {@link #has} this message; else the whole text. */
    public Text sentenceWith(String partKey) {
        if (!key.equals(SENTENCE) && !key.equals(SENTENCES)) {
            return this;
        }
        return values.stream()
                .filter(Text.class::isInstance)
                .map(Text.class::cast)
                .filter(each -> each.has(partKey))
                .findFirst()
                .map(each -> each.sentenceWith(partKey).asSentence())
                .orElse(this);
    }

    /** Whether {@code wanted} is one of the values, or of the values of a text among them. */
    public boolean contains(Object wanted) {
        return values.stream()
                .anyMatch(value -> value.equals(wanted) || (value instanceof Text text && text.contains(wanted)));
    }

    /** Whether {@code address} is a word of this text. The catalogue spells out some, such as that of the only server. */
    public boolean mentions(String address) {
        return (!key.startsWith(OWN_KEYS) && hasWord(Catalogue.entry(key).pattern(), address))
                || values.stream()
                        .anyMatch(value -> value instanceof Text text
                                ? text.mentions(address)
                                : value instanceof String string && hasWord(string, address));
    }

    private static boolean hasWord(String words, String word) {
        return words.contains(word) && Arrays.asList(BETWEEN_WORDS.split(words)).contains(word);
    }

    /** The value of the parameter {@code name}; empty if this message has no such parameter. */
    public Optional<Object> valueOf(String name) {
        int position = Catalogue.entry(key).parameters().indexOf(name);
        return position < 0 ? Optional.empty() : Optional.of(values.get(position));
    }

    /** The rules of the handouts of which the code has broken at least one, for example {@code 1A.9}. */
    public List<String> rules() {
        return brokenRules.isEmpty() ? Catalogue.entry(key).rules() : brokenRules;
    }

    /**
     * This message about a result that one of these {@code rules} demands. If several rules can lead to a message, the
     * catalogue lists them all, and the model that has expected the result says which one applies. That list is checked
     * only if assertions are enabled, because a missing entry must not turn a student's failure into an error.
     */
    public Text breaking(String... rules) {
        assert Catalogue.entry(key).rules().containsAll(List.of(rules)) : key + List.of(rules);
        return withRules(List.of(rules));
    }

    /** Like {@link #breaking}, for a message that all labs share, so that the catalogue cannot list its rules. */
    public Text withRules(List<String> rules) {
        return new Text(key, values.toArray(), rules);
    }

    private Text withValues(Stream<?> others) {
        return new Text(key, others.toArray(), brokenRules);
    }

    /** The numbers and strings of all {@link #parts}. The items of a list all have the name of the list. */
    public List<Argument> arguments() {
        List<Argument> arguments = new ArrayList<>();
        addArguments(Optional.empty(), arguments);
        return arguments;
    }

    private void addArguments(Optional<String> outerName, List<Argument> arguments) {
        for (int i = 0; i < values.size(); i++) {
            Optional<String> name = key.startsWith(OWN_KEYS)
                    ? outerName
                    : Optional.of(Catalogue.entry(key).parameters().get(i));
            if (values.get(i) instanceof Text text) {
                text.addArguments(name, arguments);
            } else if (name.isPresent()) {
                arguments.add(Argument.of(name.get(), values.get(i)));
            }
        }
    }

    /** This text with {@code replacement} wherever it has {@code part}. */
    public Text replace(Text part, Text replacement) {
        return equals(part)
                ? replacement
                : withValues(values.stream()
                        .map(value -> value instanceof Text text ? text.replace(part, replacement) : value));
    }

    /** This text with {@code change} applied to each of its strings. */
    public Text withStrings(UnaryOperator<String> change) {
        return withValues(values.stream()
                .map(value -> value instanceof String string
                        ? change.apply(string)
                        : value instanceof Text text ? text.withStrings(change) : value));
    }

    /** This text with no string and no list longer than {@code limit}: the code under test can make them very long. */
    public Text limitedTo(int limit) {
        return withValues(values.stream().limit(limit).map(value -> limited(value, limit)));
    }

    private static Object limited(Object value, int limit) {
        if (value instanceof String string && string.length() > limit) {
            return string.substring(0, limit) + " …";
        }
        return value instanceof Text text ? text.limitedTo(limit) : value;
    }

    /** In JSON, a text is an array of its key and its values. The rules of {@link #breaking} follow the key after blanks. */
    @JsonValue
    List<Object> toJson() {
        String head = brokenRules.isEmpty() ? key : key + " " + String.join(" ", brokenRules);
        return Stream.concat(Stream.of(head), values.stream()).toList();
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Text fromJson(List<?> array) {
        String[] head = String.valueOf(array.get(0)).split(" ", -1);
        String key = head[0];
        Object[] values = array.stream()
                .skip(1)
                .map(value -> value instanceof List<?> inner ? fromJson(inner) : value)
                .toArray();
        if (!Catalogue.accepts(key, values.length)) {
            throw new IllegalArgumentException("the catalogue has no such message");
        }
        List<String> rules = List.of(head).subList(1, head.length);
        if (!rules.stream().allMatch(RULE.asMatchPredicate())) {
            throw new IllegalArgumentException("this is not the id of a rule");
        }
        return of(key, values).withRules(rules);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Text text
                && key.equals(text.key)
                && values.equals(text.values)
                && brokenRules.equals(text.brokenRules);
    }

    @Override
    public int hashCode() {
        return 31 * key.hashCode() + values.hashCode();
    }

    /** The words in {@code language}. */
    public String in(Language language) {
        return Wording.of(this, language);
    }

    /** The words in the reader's language. */
    public String shown() {
        return in(Language.current());
    }

    /** The {@link #shown} words, sentence by sentence. */
    public List<String> shownSentences() {
        return Wording.sentencesOf(this, Language.current());
    }

    /** The English words, whatever the reader's language: they may be hashed, compared and stored. */
    @Override
    public String toString() {
        return in(Language.ENGLISH);
    }
}
