// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.multiraft.grader.text.Names;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the students that a text mentions by id, login, name or team. Only whole words count. If a text fits several
 * students, or has the id of one and the name of another, the index does not guess.
 */
public final class StudentIndex {
    private static final int MAX_WORDS = 10;

    /** Shorter numbers also occur as the number of a version or a copy. They only count at the start of a name. */
    private static final Pattern SHORT_NUMBER = Pattern.compile("\\d{1,3}");

    private static final Pattern ORDINARY_WORD = Pattern.compile("labs?|raft|kv|homework|hw|assignment|submission|final"
            + "|copy|project|solution|new|old|code|late|and|by|from|team|group|version|fixed|.*[\\d\\p{IsHan}].*");

    private enum Kind {
        ACCOUNT,
        NAME,
        TEAM
    }

    /** The words from {@code start} up to {@code end}, exclusive, fit each of {@code students}. */
    private record Mention(Kind kind, int start, int end, Set<Student> students) {}

    private record Spelling(Kind kind, String joined) {}

    private final Roster roster;
    private final Map<String, Student> byKey;
    private final Map<String, List<Student>> teams;
    private final Map<String, String> teamsByKey;
    private final Set<Integer> idLengths = new HashSet<>();
    private final SetMultimap<Spelling, Student> exact = LinkedHashMultimap.create();

    /** Other spellings, which count only if they are nobody's exact one. */
    private final SetMultimap<Spelling, Student> variants = LinkedHashMultimap.create();

    /** Creates the index of {@code roster}. */
    public StudentIndex(Roster roster) {
        this.roster = roster;
        this.byKey = roster.byKey();
        this.teams = roster.teams();
        this.teamsByKey = roster.teamsByKey();
        for (Student student : roster.students()) {
            student.accounts().forEach(account -> addAccount(account, student));
            student.names().forEach(name -> addName(name, student));
            teamOf(student).ifPresent(team -> addTeam(team, student));
        }
    }

    private void addAccount(String account, Student student) {
        String joined = Words.of(account).joined();
        add(exact, Kind.ACCOUNT, joined, student);
        add(variants, Kind.ACCOUNT, withoutZeros(joined.replace("-", "")), student);
        add(variants, Kind.ACCOUNT, Words.of(account.replaceFirst("@.*", "")).joined(), student);
        if (account.matches("\\p{Alpha}{1,2}\\d{5,}")) {
            add(variants, Kind.ACCOUNT, withoutZeros(account.replaceFirst("\\D+", "")), student);
        } else if (account.matches("\\D+ \\d+")) { // Moodle translates the word
            add(exact, Kind.ACCOUNT, account.replaceFirst("\\D+", "participant"), student);
        } else if (account.matches("\\d{4,}")) {
            idLengths.add(account.length());
        }
    }

    /** Platforms differ in the order of first and last name, and in whether they keep middle names. */
    private void addName(String name, Student student) {
        String joined = Words.of(name).joined();
        add(exact, Kind.NAME, joined, student);
        if (joined.matches("\\p{IsHan}{2,}")) {
            int surname = joined.offsetByCodePoints(0, joined.length() > 3 ? 2 : 1);
            add(variants, Kind.NAME, joined.substring(surname) + joined.substring(0, surname), student);
            return;
        }
        String inSpokenOrder = name.replaceFirst("^(.*?)[,，](.*)$", "$2 $1");
        add(exact, Kind.NAME, Words.of(inSpokenOrder).joined(), student);
        String withoutUmlauts = inSpokenOrder
                .replace("ä", "ae")
                .replace("ö", "oe")
                .replace("ü", "ue")
                .replace("ß", "ss");
        for (String spelling : List.of(inSpokenOrder, withoutUmlauts, inSpokenOrder.replaceAll("[(（].*[)）]", ""))) {
            List<String> words = new ArrayList<>(Words.of(spelling).words());
            if (words.size() > 2) {
                add(variants, Kind.NAME, words.get(0) + words.getLast(), student);
                add(variants, Kind.NAME, words.getLast() + words.get(0), student);
            }
            for (int i = 0; i < words.size(); i++) {
                Collections.rotate(words, 1);
                add(variants, Kind.NAME, Words.joined(words), student);
            }
        }
    }

    private void addTeam(String team, Student student) {
        String joined = Words.of(team).joined();
        String label = withoutZeros(joined.replaceAll("^(team|group|小组|第|组)|(小组|组|队)$", ""));
        if (!SHORT_NUMBER.matcher(joined).matches() && joined.length() > 1) {
            add(exact, Kind.TEAM, joined, student);
        }
        for (String form : List.of("team#", "group#", "team0#", "group0#", "第#组", "第#小组", "#组", "小组#", "组#")) {
            add(variants, Kind.TEAM, form.replace("#", label), student);
        }
    }

    private static void add(SetMultimap<Spelling, Student> index, Kind kind, String text, Student student) {
        index.put(new Spelling(kind, text), student);
    }

    private static String withoutZeros(String text) {
        return text.startsWith("0") ? text.replaceFirst("^0+(?=\\d+$)", "") : text;
    }

    private Set<Student> lookUp(Kind kind, String joined) {
        Set<Student> found = exact.get(new Spelling(kind, joined));
        return found.isEmpty() ? variants.get(new Spelling(kind, withoutZeros(joined))) : found;
    }

    /** Of accounts that differ only in punctuation, the one that {@code text} spells exactly is meant. */
    private Set<Student> lookUp(Kind kind, String joined, String text) {
        Set<Student> found = lookUp(kind, joined);
        if (kind != Kind.ACCOUNT || found.size() < 2) {
            return found;
        }
        Set<Student> exactly = Sets.filter(
                found,
                student -> student.accounts().stream()
                        .flatMap(account -> Stream.of(account, account.replaceFirst("@.*", "")))
                        .anyMatch(account -> Words.of(account).joined().equals(joined)
                                && Words.plain(text).contains(Words.plain(account))));
        return exactly.size() == 1 ? Set.copyOf(exactly) : found;
    }

    /** The team of {@code student}; empty if the student works alone. */
    public Optional<String> teamOf(Student student) {
        return Optional.ofNullable(teamsByKey.get(student.key()));
    }

    /** The team that {@code text} mentions, if it mentions nobody else. */
    public Optional<String> teamIn(String text) {
        List<Mention> all = mentions(Words.ofFileName(text), text);
        return all.size() == 1 && all.get(0).kind() == Kind.TEAM
                ? teamOf(all.get(0).students().iterator().next())
                : Optional.empty();
    }

    /** The list that this is the index of. */
    public Roster roster() {
        return roster;
    }

    /** The students of whom {@code text} as a whole is an id, a login or an e-mail address. */
    public List<Student> withAccount(String text) {
        return List.copyOf(lookUp(Kind.ACCOUNT, Words.of(text).joined(), text));
    }

    /** {@code students} and the other members of their teams. */
    public Set<Student> withTeams(Collection<Student> students) {
        return students.stream()
                .flatMap(student -> teamOf(student).map(teams::get).orElse(List.of(student)).stream())
                .collect(Collectors.toSet());
    }

    /**
     * The student, or the members of the team, that an instructor means by {@code who}; empty if there is none.
     *
     * @throws IllegalArgumentException if it fits several students
     */
    public List<Student> named(String who) {
        if (byKey.containsKey(who)) {
            return List.of(byKey.get(who));
        } else if (teams.containsKey(who)) {
            return teams.get(who);
        }
        for (Kind kind : Kind.values()) {
            Set<Student> found = lookUp(kind, Words.of(who).joined(), who);
            if (kind != Kind.TEAM && found.size() > 1) {
                throw new IllegalArgumentException(who + " fits several students: " + describe(found) + "; use the id");
            } else if (!found.isEmpty()) {
                return List.copyOf(found);
            }
        }
        return List.of();
    }

    /** The keys and names of {@code students} in one line. */
    public static String describe(Collection<Student> students) {
        return students.stream().map(Student::toString).collect(Collectors.joining(" and "));
    }

    /** The most similar key or name as {@code " (did you mean …?)"}, or an empty text. */
    public String suggestion(String text) {
        return Names.suggestion(
                text, roster.students().stream().flatMap(student -> Stream.of(student.key(), student.name())));
    }

    /** The students that {@code fileName} mentions. Their teams are not added. */
    public Match match(String fileName) {
        Words words = Words.ofFileName(fileName);
        List<Mention> all = mentions(words, fileName);
        List<Mention> mentions = all.stream()
                .filter(mention -> mention.end() - mention.start() > 1 || !isPartOfLongerName(mention, all, words))
                .toList();
        if (mentions.isEmpty()) {
            return withoutMiddleNames(words.words());
        }
        Match match = combine(mentions);
        boolean hasAccount = mentions.stream().anyMatch(mention -> mention.kind() == Kind.ACCOUNT);
        boolean hasUnknownId =
                words.words().stream().anyMatch(word -> word.matches("\\d+") && idLengths.contains(word.length()));
        boolean isDoubtful =
                hasUnknownId || mentions.stream().anyMatch(mention -> isPartOfLongerName(mention, all, words));
        return !hasAccount && isDoubtful ? match.uncertain() : match;
    }

    private Match withoutMiddleNames(List<String> words) {
        Set<Student> found =
                words.size() == 3 || words.size() == 4 ? lookUp(Kind.NAME, words.get(0) + words.getLast()) : Set.of();
        return found.size() == 1 ? Match.of(found).uncertain() : Match.NOBODY;
    }

    /** Longer mentions hide the shorter ones that they overlap: "Wei Li" does not mention the login "li". */
    private List<Mention> mentions(Words words, String text) {
        int count = words.words().size();
        List<Mention> mentions = new ArrayList<>();
        BitSet used = new BitSet();
        for (int length = Math.min(count, MAX_WORDS); length > 0; length--) {
            for (int start = 0; start + length <= count; start++) {
                String joined = Words.joined(words.words().subList(start, start + length));
                if (used.get(start, start + length).isEmpty()
                        && (start == 0 || !SHORT_NUMBER.matcher(joined).matches())) {
                    for (Kind kind : Kind.values()) {
                        Set<Student> students = lookUp(kind, joined, text);
                        if (!students.isEmpty()) {
                            mentions.add(new Mention(kind, start, start + length, students));
                            used.set(start, start + length);
                        }
                    }
                }
            }
        }
        return mentions;
    }

    /** Whether an unknown word stands next to a name, as "Ana" in "Ana Maria Lin" if the roster has a Maria Lin. */
    private static boolean isPartOfLongerName(Mention mention, List<Mention> all, Words words) {
        IntPredicate isUnknown = index -> index >= 0
                && index < words.words().size()
                && !ORDINARY_WORD.matcher(words.words().get(index)).matches()
                && all.stream().noneMatch(other -> other.start() <= index && index < other.end());
        return mention.kind() != Kind.TEAM
                && !ORDINARY_WORD.matcher(words.words().get(mention.start())).matches()
                && ((isUnknown.test(mention.start() - 1) && words.followsSpace().get(mention.start()))
                        || (isUnknown.test(mention.end())
                                && words.followsSpace().get(mention.end())));
    }

    /**
     * The ids decide, or else the names, or else the team. Every other mention must fit one of these students or
     * their teams.
     */
    private Match combine(List<Mention> mentions) {
        Set<Student> owners = new LinkedHashSet<>();
        for (Kind kind : Kind.values()) {
            if (owners.isEmpty()) {
                mentions.stream()
                        .filter(mention -> mention.kind() == kind)
                        .forEach(mention -> owners.addAll(certainStudents(mention, mentions)));
            }
        }
        Set<Student> withTeams = withTeams(owners);
        if (mentions.stream().noneMatch(mention -> Collections.disjoint(mention.students(), withTeams))) {
            return Match.of(owners);
        }
        return Match.ambiguous(mentions.stream()
                .flatMap(mention -> mention.students().stream())
                .distinct()
                .toList());
    }

    /** The students that {@code mention} stands for; none if it fits several and no other mention decides. */
    private static Set<Student> certainStudents(Mention mention, List<Mention> all) {
        if (mention.kind() == Kind.TEAM || mention.students().size() == 1) {
            return mention.students();
        }
        return all.stream()
                .<Set<Student>>map(other -> Sets.intersection(mention.students(), other.students()))
                .filter(both -> both.size() == 1)
                .findFirst()
                .orElse(Set.of());
    }
}
