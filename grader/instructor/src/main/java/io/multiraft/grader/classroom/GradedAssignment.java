// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.download.Label;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.MoodleStatus;
import io.multiraft.grader.classroom.roster.MoodleWorksheet;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.Scope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The facts of one lab, and what follows from them without the instructor's rules: who has made which attempts. */
public final class GradedAssignment {
    private final String name;
    private final AssignmentFacts facts;
    private final CodeAndResults store;
    private final Set<String> removed;
    private final Supplier<Map<String, MoodleStatus>> statusesInMoodle;
    private final Map<String, String> teamsByKey;
    private final Map<String, List<Student>> teams;
    private final SortedMap<String, List<Attempt>> attempts = new TreeMap<>();

    /** {@code isRemoved} is true for the submissions that the instructor has removed from the class. */
    GradedAssignment(String name, AssignmentFacts facts, CodeAndResults store, Predicate<String> isRemoved) {
        this.name = name;
        this.facts = facts;
        this.store = store;
        statusesInMoodle = Suppliers.memoize(
                () -> facts.ownsRoster() ? MoodleStatus.byKey(facts.roster(), facts.imports() != null) : Map.of());
        teamsByKey = roster().map(Roster::teamsByKey).orElse(Map.of());
        teams = roster().map(Roster::teams).orElse(Map.of());
        facts.attempts()
                .forEach(attempt -> membersOf(attempt)
                        .forEach(member -> attempts.computeIfAbsent(member, any -> new ArrayList<>())
                                .add(attempt)));
        removed = attempts.keySet().stream().filter(isRemoved).collect(Collectors.toSet());
        attempts.keySet().removeAll(removed);
        attempts.replaceAll((member, asSeen) -> AttemptOrder.sorted(asSeen));
    }

    /** For example {@code lab1}. */
    public String name() {
        return name;
    }

    public AssignmentFacts facts() {
        return facts;
    }

    public CodeAndResults store() {
        return store;
    }

    /** The marks of the bug hunts about this lab. */
    public MarkSheets marks() {
        return new MarkSheets(store.huntFolder());
    }

    /** The students and teams of this lab. */
    public Optional<Roster> roster() {
        return Optional.ofNullable(facts.roster());
    }

    /** What Moodle's worksheet for this lab says about the submission of the student {@code key}. */
    public MoodleStatus statusInMoodle(String key) {
        return statusesInMoodle.get().getOrDefault(key, MoodleStatus.NONE);
    }

    /** This lab with other facts, which are not stored yet. */
    public GradedAssignment with(AssignmentFacts other) {
        return with(other, Set.of());
    }

    /** This lab with the code and the results of another folder. */
    GradedAssignment in(CodeAndResults otherStore) {
        return new GradedAssignment(name, facts, otherStore, removed::contains);
    }

    /** The same, with the submissions {@code restored} back in the class. */
    GradedAssignment with(AssignmentFacts other, Set<String> restored) {
        return new GradedAssignment(name, other, store, Sets.difference(removed, restored)::contains);
    }

    /** The names of all who have an attempt, sorted. */
    public Set<String> submissions() {
        return attempts.keySet();
    }

    /** The attempts of {@code submission} and its team, the oldest first. */
    public List<Attempt> attemptsOf(String submission) {
        return attempts.getOrDefault(submission, List.of());
    }

    /** The attempts of {@code submission} whose code no import has stored: commits, and a newer upload in Moodle's worksheet. */
    List<Attempt> unreadAttemptsOf(String submission) {
        List<Attempt> stored = attemptsOf(submission);
        List<Attempt> unread = new ArrayList<>();
        if (facts.imports() == null) {
            return unread;
        }
        Set<Commit> known = stored.stream()
                .map(attempt -> attempt.origin().commit())
                .collect(Collectors.toCollection(HashSet::new));
        for (Attempt attempt : stored.reversed()) {
            facts.imports().commits().getOrDefault(attempt.arrival().file(), List.of()).stream()
                    .filter(known::add)
                    .forEach(commit -> unread.add(attempt.unreadAt(commit.time(), commit)));
        }
        statusInMoodle(submission)
                .time()
                .filter(time -> !time.equals(facts.imports().confirmedTimes().get(submission)))
                .filter(time -> stored.stream()
                        .map(attempt -> attempt.arrival().time())
                        .allMatch(own -> own != null && own.compareTo(time) < 0))
                .ifPresent(time -> unread.add(stored.getLast().unreadAt(time, /* commit= */ null)));
        return unread;
    }

    /** The newest file of each submission, by its name. */
    public Map<String, String> files() {
        return Maps.transformValues(attempts, all -> all.getLast().arrival().file());
    }

    /** All for whom {@code attempt} counts. */
    Set<String> membersOf(Attempt attempt) {
        Origin origin = attempt.origin();
        if (origin.team() != null && teams.containsKey(origin.team())) {
            return membersOf(origin.team());
        }
        Set<String> members = new TreeSet<>(origin.owners());
        if (origin.ownership() != Ownership.NAME) {
            origin.owners().stream()
                    .filter(teamsByKey::containsKey)
                    .forEach(owner -> members.addAll(membersOf(teamsByKey.get(owner))));
        }
        return members;
    }

    private Set<String> membersOf(String team) {
        return teams.get(team).stream().map(Student::key).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The team in the roster, or else all who share {@code attempt}; null for a single student. */
    String teamOf(Attempt attempt) {
        Set<String> members = membersOf(attempt);
        if (members.size() < 2) {
            return attempt.arrival().team();
        }
        return members.stream()
                .map(teamsByKey::get)
                .filter(team -> team != null && membersOf(team).equals(members))
                .findFirst()
                .orElse(String.join(" + ", members));
    }

    /** This lab, in which {@code revision} counts for the attempts {@code corrected}. */
    public GradedAssignment regraded(Collection<Attempt> corrected, Revision revision) {
        return with(facts.with(facts.attempts().stream()
                .map(attempt ->
                        corrected.stream().anyMatch(each -> each.isSameAs(attempt) && each.sharesOwnerWith(attempt))
                                        && !attempt.graded().equals(Optional.of(revision))
                                ? attempt.with(Stream.concat(attempt.revisions().stream(), Stream.of(revision))
                                        .toList())
                                : attempt)
                .toList()));
    }

    /** Whether Moodle's numbers in the downloads are those of {@code worksheet}; empty if there are none to compare. */
    public Optional<Boolean> fitsWorksheet(Roster worksheet) {
        return worksheet.students().stream()
                .flatMap(student -> attemptsOf(student.key()).stream()
                        .filter(attempt ->
                                teamOf(attempt) == null && attempt.origin().team() == null)
                        .map(attempt -> attempt.origin().label())
                        .filter(label -> label.platform() == Label.Platform.MOODLE)
                        .map(label -> label.account().equals(MoodleWorksheet.participant(student))))
                .reduce(Boolean::logicalOr);
    }

    /** The command that grades the stored code of the submissions without a result. */
    public String commandToFinish() {
        return store.resultFolder().command("grade " + name);
    }

    /**
     * Whether the assignment has gained a later lab since some of its code was stored. Only the download can have the code
     * of that lab.
     */
    public boolean lacksLastLabOf(Scope today) {
        return facts.attempts().stream()
                .filter(attempt -> !Collections.disjoint(membersOf(attempt), submissions()))
                .flatMap(attempt -> attempt.graded().flatMap(store::result).stream())
                .map(result -> store.scoringOf(result).parts().keySet())
                .distinct()
                .flatMap(parts ->
                        parts.stream()
                                .flatMap(part -> today.labOf(part).stream())
                                .max(Comparator.naturalOrder())
                                .stream())
                .anyMatch(storedLab -> storedLab.compareTo(today.lastLab()) < 0);
    }

    /** Whether {@code revision} has to be graded. */
    public boolean needsGrading(Revision revision) {
        return !store.hasVerdict(revision);
    }
}
