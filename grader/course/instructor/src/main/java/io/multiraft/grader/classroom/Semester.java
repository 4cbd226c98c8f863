// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Repositories;
import io.multiraft.grader.classroom.download.Repository;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.run.TestCatalogue;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All facts of a class at one moment. Its grades are a function of this and of the instructor's rules.
 *
 * @param roster who is in the class today. The teams of a lab are in {@link GradedAssignment#roster}
 * @param labs the graded assignments by name, the earliest first. This package calls each a lab, as its files and options do
 * @param order the assignments in the course file at the last grading; empty if there was no such file
 * @param repositories the Git repositories, which all assignments share
 */
public record Semester(
        Optional<Roster> roster,
        SortedMap<String, GradedAssignment> labs,
        List<String> order,
        Repositories repositories) {
    public Semester {
        // a step that is graded by itself follows its lab
        SortedMap<String, GradedAssignment> sorted = new TreeMap<>(Comparator.<String>comparingInt(order::indexOf)
                .thenComparing(name -> LabStep.find(name).map(LabStep::lab).orElse("") + name));
        labs.forEach((name, lab) -> sorted.put(name, lab.seeing(repositories)));
        labs = sorted;
    }

    /** This semester with the assignments {@code names} of a course file. It keeps its order if there are none. */
    public Semester inOrder(List<String> names) {
        return names.isEmpty() ? this : new Semester(roster, labs, names, repositories);
    }

    /** Whether the assignment {@code first} is due before {@code second}. */
    public boolean isBefore(String first, String second) {
        return labs.comparator().compare(first, second) < 0;
    }

    /** The options of the last assignment, from which a new one inherits its secret. */
    public Optional<LabOptions> lastOptions() {
        return Optional.ofNullable(labs.lastEntry()).map(last -> last.getValue().options());
    }

    /** The earliest of the assignments {@code names}, and all later ones. Their grades depend on it through the free days. */
    public List<String> from(Collection<String> names) {
        return labs.keySet().stream().dropWhile(lab -> !names.contains(lab)).toList();
    }

    /** This semester with other facts of one lab. */
    public Semester with(GradedAssignment lab) {
        SortedMap<String, GradedAssignment> all = new TreeMap<>(labs);
        all.put(lab.name(), lab);
        return new Semester(roster, all, order, repositories);
    }

    /**
     * This semester with the repositories that an import has {@code seen}, each with the origin of its checkout. An owner whom the
     * instructor has just named is that of all assignments.
     */
    Semester with(Map<Repository, Origin> seen, Collection<String> assigned) {
        Repositories all = repositories.with(List.copyOf(seen.keySet()));
        SortedMap<String, GradedAssignment> owned = new TreeMap<>(labs);
        Maps.filterKeys(seen, repository -> assigned.contains(repository.name()))
                .forEach((repository, origin) ->
                        owned.replaceAll((name, lab) -> lab.seeing(all).withOwner(repository, origin.owners())));
        return new Semester(roster, owned, order, all);
    }

    /**
     * The lab {@code name}.
     *
     * @throws IllegalArgumentException if it has not been graded
     */
    public GradedAssignment lab(String name) {
        if (!labs.containsKey(name)) {
            throw new IllegalArgumentException(
                    "there are no results for " + name + ", only for " + String.join(", ", labs.keySet()));
        }
        return labs.get(name);
    }

    /** Today's roster, and that of each assignment. */
    public Stream<Roster> allRosters() {
        return Stream.concat(roster.stream(), labs.values().stream().flatMap(lab -> lab.roster().stream()));
    }

    /** The roster of {@code lab}, with those who have joined the class since. A new lab begins with today's teams. */
    public Optional<Roster> rosterOf(String lab) {
        return roster.map(today -> labs.containsKey(lab)
                ? labs.get(lab).roster().map(own -> own.including(today)).orElseGet(() -> today.withTeams("none"))
                : today);
    }

    /** A newly read list for {@code lab}, in which all who were ever in the class have their keys. */
    public Roster recognised(Roster read, String lab) {
        boolean hadNone = labs.containsKey(lab) && labs.get(lab).roster().isEmpty();
        return (hadNone ? roster : rosterOf(lab))
                .map(own -> allRosters().reduce(own, Roster::including))
                .map(read::replacing)
                .orElse(read);
    }

    /** This semester, in which those of the assignments {@code names} have the cells of a newer {@code export} that it describes. */
    public Semester updatedBy(Roster export, List<String> names) {
        Semester updated = this;
        for (GradedAssignment lab : Lists.transform(names, this::lab)) {
            Optional<Roster> own = lab.roster()
                    .filter(old -> export.worksheet().isPresent()
                            ? old.worksheet().isPresent()
                                    && lab.fitsWorksheet(export).orElse(names.size() == 1)
                            : old.comesFromCanvas() && export.comesFromCanvas());
            if (own.isPresent()) {
                updated = updated.with(lab.with(lab.facts().with(own.get().updatedBy(export), true)));
            }
        }
        return updated;
    }

    /** Whether {@code name} is that of a bug hunt, such as {@code lab1-hunt}. */
    public static boolean isHunt(String name) {
        return name.endsWith(MarkSheets.SUFFIX);
    }

    /** The assignment that the hunt {@code name} is about; any other name stays as it is. */
    public static String assignmentOf(String name) {
        return name.replaceFirst(MarkSheets.SUFFIX + "$", "");
    }

    /** The names of the tests that students must not see: those that are hidden {@code today}, or were in any grading. */
    public Set<String> hiddenTests(TestCatalogue today) {
        Set<String> names = new HashSet<>(today.hiddenNames());
        labs.values().forEach(lab -> names.addAll(lab.facts().hiddenTests()));
        return names;
    }
}
