// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.base.Suppliers;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.Label;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.download.Repositories;
import io.multiraft.grader.classroom.download.Repository;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.MoodleStatus;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.Scope;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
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

/** The facts of one lab, and what follows from them without the instructor's rules: who has made which attempts. */
public final class GradedAssignment {
    private final String name;
    private final AssignmentFacts facts;
    private final CodeAndResults store;
    private final List<Repository> repositories;
    private final Set<String> removed;
    private final Supplier<Map<String, MoodleStatus>> statusesInMoodle;
    private final Map<String, String> teamsByKey;
    private final SetMultimap<String, String> teams = TreeMultimap.create();
    private final SortedMap<String, List<Attempt>> attempts = new TreeMap<>();

    /** {@code isRemoved} is true for the submissions that the instructor has removed from the class. */
    GradedAssignment(
            String name,
            AssignmentFacts facts,
            CodeAndResults store,
            List<Repository> repositories,
            Predicate<String> isRemoved) {
        this.repositories = repositories;
        this.name = name;
        this.facts = facts;
        this.store = store;
        statusesInMoodle = Suppliers.memoize(
                () -> facts.ownsRoster() ? MoodleStatus.byKey(facts.roster(), facts.imports() != null) : Map.of());
        teamsByKey = roster().map(Roster::teamsByKey).orElse(Map.of());
        teamsByKey.forEach((key, team) -> teams.put(team, key));
        ListMultimap<String, Attempt> asSeen = ArrayListMultimap.create();
        for (Attempt attempt : facts.attempts()) {
            membersOf(attempt).forEach(member -> asSeen.put(member, attempt));
        }
        removed = Set.copyOf(Sets.filter(asSeen.keySet(), isRemoved::test));
        asSeen.keySet().removeAll(removed);
        asSeen.keySet().forEach(member -> attempts.put(member, AttemptOrder.sorted(asSeen.get(member))));
    }

    /** For example {@code lab1}. */
    public String name() {
        return name;
    }

    public AssignmentFacts facts() {
        return facts;
    }

    public LabOptions options() {
        return facts.options();
    }

    public CodeAndResults store() {
        return store;
    }

    /** The marks of the bug hunts about this lab. */
    public MarkSheets marks() {
        return new MarkSheets(store.huntFolder());
    }

    /** The files in which people and scripts find the result and the code of each student. */
    public WorkingCopies copies() {
        return new WorkingCopies(store.folder());
    }

    /** The students and teams of this lab. */
    public Optional<Roster> roster() {
        return Optional.ofNullable(facts.roster());
    }

    /** The students of the {@link #roster} whose file certainly has this name. */
    public List<Student> ownersOf(String file) {
        return roster().map(own -> DownloadContents.ownersOf(file, new StudentIndex(own)))
                .orElse(List.of());
    }

    /** What Moodle's worksheet for this lab says about the submission of the student {@code key}. */
    public MoodleStatus statusInMoodle(String key) {
        return statusesInMoodle.get().getOrDefault(key, MoodleStatus.NONE);
    }

    /** This lab with other facts, which are not stored yet. */
    public GradedAssignment with(AssignmentFacts other) {
        return with(other, Set.of());
    }

    /** The same, with the submissions {@code restored} back in the class. */
    GradedAssignment with(AssignmentFacts other, Set<String> restored) {
        return new GradedAssignment(name, other, store, repositories, Sets.difference(removed, restored)::contains);
    }

    /** This lab with the code and the results of another folder. */
    GradedAssignment in(CodeAndResults otherStore) {
        return new GradedAssignment(name, facts, otherStore, repositories, removed::contains);
    }

    /** This lab with today's histories of its repositories. */
    GradedAssignment seeing(Repositories all) {
        List<Repository> own = all.of(name);
        return own.equals(repositories) ? this : new GradedAssignment(name, facts, store, own, removed::contains);
    }

    /** This lab, in which the attempts that come from {@code repository} belong to {@code owners}, unless they are left out. */
    GradedAssignment withOwner(Repository repository, List<String> owners) {
        List<Attempt> all = new ArrayList<>(facts.attempts());
        all.replaceAll(attempt -> {
            Origin origin = attempt.origin();
            boolean isGivenAway = repository.isCalled(attempt.file())
                    && repositories.stream().anyMatch(repository::isSameAs)
                    && !origin.owners().isEmpty()
                    && !origin.owners().equals(owners);
            return isGivenAway ? attempt.with(origin.ownedBy(Ownership.INSTRUCTOR, owners)) : attempt;
        });
        return with(facts.with(all));
    }

    /** The Git repositories with which this lab is handed in. */
    public List<Repository> repositories() {
        return repositories;
    }

    /** Those of {@code submission} and its team. */
    public List<Repository> repositoriesOf(String submission) {
        Set<String> files = attemptsOf(submission).stream().map(Attempt::file).collect(Collectors.toSet());
        return repositories.stream()
                .filter(repository -> files.stream().anyMatch(repository::isCalled))
                .toList();
    }

    /** Whether {@code attempt} comes from one of the {@link #repositories}, so that no platform has accepted it. */
    public boolean isFromRepository(Attempt attempt) {
        return repositories.stream().anyMatch(repository -> repository.isCalled(attempt.file()));
    }

    /** The attempt of {@code submission} that is this {@code commit} of one of its repositories. It may be unread. */
    public Attempt attemptAt(String submission, Repository repository, Commit commit) {
        List<Attempt> newestFirst = attemptsOf(submission).reversed();
        return Iterables.tryFind(
                        newestFirst, attempt -> commit.equals(attempt.origin().commit()))
                .or(() -> Iterables.find(newestFirst, attempt -> repository.isCalled(attempt.file()))
                        .unreadAt(repository.name(), commit.time(), commit));
    }

    /** Until when the imports have shown all that {@code submission} has handed in; empty if this is not stored. */
    public Optional<Instant> knownUntil(String submission) {
        return repositoriesOf(submission).stream()
                .map(Repository::lastMillis)
                .max(Comparator.naturalOrder())
                .or(() -> Optional.ofNullable(facts.imports()).map(Imports::lastMillis))
                .map(Instant::ofEpochMilli);
    }

    /** The names of all who have an attempt, sorted. */
    public Set<String> submissions() {
        return attempts.keySet();
    }

    /** The attempts of {@code submission} and its team, the oldest first. */
    public List<Attempt> attemptsOf(String submission) {
        return attempts.getOrDefault(submission, List.of());
    }

    /** An upload of {@code submission} that Moodle's worksheet has, and that is newer than all stored ones. */
    Optional<Attempt> newerInWorksheet(String submission) {
        List<Attempt> stored = attemptsOf(submission);
        return statusInMoodle(submission)
                .time()
                .filter(time -> facts.imports() != null
                        && !time.equals(facts.imports().confirmedTimes().get(submission)))
                .filter(time ->
                        stored.stream().map(Attempt::time).allMatch(own -> own != null && own.compareTo(time) < 0))
                .map(time -> stored.getLast().unreadAt(stored.getLast().file(), time, /* commit= */ null));
    }

    /** The newest file of each submission, by its name. */
    public Map<String, String> files() {
        return Maps.transformValues(attempts, all -> all.getLast().file());
    }

    /** All for whom {@code attempt} counts. */
    Set<String> membersOf(Attempt attempt) {
        Origin origin = attempt.origin();
        if (origin.team() != null && teams.containsKey(origin.team())) {
            return teams.get(origin.team());
        }
        Set<String> members = new TreeSet<>(origin.owners());
        if (origin.ownership() != Ownership.NAME) {
            origin.owners().stream()
                    .filter(teamsByKey::containsKey)
                    .forEach(owner -> members.addAll(teams.get(teamsByKey.get(owner))));
        }
        return members;
    }

    /** The team in the roster, or else all who share {@code attempt}; null for a single student. */
    String teamOf(Attempt attempt) {
        Set<String> members = membersOf(attempt);
        if (members.size() < 2) {
            return attempt.arrival().team();
        }
        return members.stream()
                .map(teamsByKey::get)
                .filter(team -> team != null && teams.get(team).equals(members))
                .findFirst()
                .orElse(String.join(" + ", members));
    }

    /** This lab, in which {@code revision} counts for the attempts {@code corrected}. */
    public GradedAssignment regraded(Collection<Attempt> corrected, Revision revision) {
        List<Attempt> all = new ArrayList<>(facts.attempts());
        all.replaceAll(
                attempt -> corrected.stream().anyMatch(each -> each.isSameAs(attempt) && each.sharesOwnerWith(attempt))
                        ? attempt.regradedAs(revision)
                        : attempt);
        return with(facts.with(all));
    }

    /** Whether Moodle's numbers in the downloads are those of {@code worksheet}; empty if there are none to compare. */
    public Optional<Boolean> fitsWorksheet(Roster worksheet) {
        return worksheet.students().stream()
                .flatMap(student -> attemptsOf(student.key()).stream()
                        .filter(attempt ->
                                teamOf(attempt) == null && attempt.origin().team() == null)
                        .map(Attempt::label)
                        .filter(label -> label.platform() == Label.Platform.MOODLE)
                        .map(label -> label.isOfParticipant(student)))
                .reduce(Boolean::logicalOr);
    }

    /** Whether {@code attempt} counts for anybody who is still in the class. */
    boolean isOfClass(Attempt attempt) {
        return !Collections.disjoint(membersOf(attempt), submissions());
    }

    /** The results folder that has this lab. */
    public ResultFolder results() {
        return new ResultFolder(store.folder().resolveSibling(""));
    }

    /** The command that grades the stored code of the submissions without a result. */
    public String commandToFinish() {
        return results().command("grade " + name);
    }

    /**
     * The command that grades all stored code with today's settings. No printed command names the path of a download, because the
     * instructor may have saved that of another assignment there by the time it is run.
     */
    public String commandToGradeAgain() {
        return results().command("grade " + name + " --change-settings");
    }

    /**
     * Whether the assignment has gained a later lab since some of its code was stored. Only the download can have the code
     * of that lab.
     */
    public boolean lacksLastLabOf(Scope today) {
        return facts.attempts().stream()
                .filter(this::isOfClass)
                .flatMap(attempt -> attempt.graded().flatMap(store::result).stream())
                .map(store::scoringOf)
                .distinct()
                .map(scoring -> scoring.parts().keySet().stream()
                        .flatMap(part -> today.labOf(part).stream())
                        .toList())
                .anyMatch(labs -> !labs.isEmpty() && Collections.max(labs).compareTo(today.lastLab()) < 0);
    }
}
