// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.table.Numbers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the grades of a semester must be once everything is known, without any files. With a late rule, a submission may be 3 days late, a day
 * costs 10%, and each student has one free day. Without one, a late upload costs nothing, and a late commit needs consent. The code of an upload is the percentage of all points that it earns with the seed 1
 * and the first grader. A later grader is known by its strictness, which is the percentage that it gives less.
 */
final class SemesterModel {
    static final int STUDENTS = 5;

    /** The student who works alone, and hands in a Git repository. */
    static final int WITH_GIT = STUDENTS - 2;

    /** The student who works alone, and whose uploads the platform only marks as late. */
    static final int WITHOUT_TIMES = STUDENTS - 1;

    /** An extension ends with this minute after 10:00, so it divides the uploads of its last day. */
    static final int LAST_MINUTE_OF_EXTENSION = 50;

    /** The late day on which an extension ends that is still running during the semester. */
    static final int RUNNING_EXTENSION = 25;

    /** {@code minute} is unique, and orders the uploads of a day. */
    record Upload(int student, int daysLate, int minute, int code) {}

    record Grading(int code, int seed, int strictness) {}

    /** The commits of the repository. */
    static final class History {
        /** Those that an import has seen, for any assignment. */
        final Set<Upload> published = new HashSet<>();

        /** For each rebased commit, the one that it was made from. */
        final Map<Upload, Upload> authored = new HashMap<>();

        /** The beginning of the hash of each rebased commit. */
        final Map<Upload, String> ids = new HashMap<>();

        private final Map<Upload, List<Upload>> parents = new HashMap<>();
        private final Map<Upload, Upload> sources = new HashMap<>();

        /** {@code source} is the commit that has first had the code. */
        Upload add(Upload commit, Upload source, List<Upload> itsParents) {
            parents.put(commit, itsParents);
            sources.put(commit, source);
            return commit;
        }

        List<Upload> parentsOf(Upload commit) {
            return parents.get(commit);
        }

        Upload sourceOf(Upload commit) {
            return sources.get(commit);
        }

        void publish(Upload commit) {
            if (published.add(commit)) {
                parents.get(commit).forEach(this::publish);
            }
        }

        /** The code of the commits without a child in their window. Time never runs backwards here. */
        Stream<Upload> lastOfWindows(Function<Upload, Integer> windowOf) {
            return published.stream()
                    .filter(commit -> published.stream()
                            .noneMatch(child -> parents.get(child).contains(commit)
                                    && windowOf.apply(child).equals(windowOf.apply(commit))))
                    .map(sources::get);
        }
    }

    /** What is known about one lab. */
    final class Lab {
        /** Whether the repository was imported for this lab. */
        boolean seesRepository;

        /** The rebased commits that the instructor lets count as in time. */
        final Set<Upload> confirmedRebases = new HashSet<>();

        /** Whether the instructor has accepted any change for the student with Git. */
        boolean hasConsent;

        final Set<Upload> uploads = new HashSet<>();
        final Map<Upload, Integer> corrections = new HashMap<>();
        final Set<Grading> gradings = new HashSet<>();

        /** By the code, the strictness of the grader whose result counts, or will count. */
        final Map<Integer, Integer> graders = new HashMap<>();

        /** The grades that the instructor has set, in percent, by student. */
        final Map<Integer, Integer> percents = new HashMap<>();

        /** The late day on which the extension of a student ends. */
        final Map<Integer, Integer> extensions = new HashMap<>();

        /** The late days that the instructor has entered for the uploads of {@link #WITHOUT_TIMES}. */
        final Map<Upload, Integer> enteredDays = new HashMap<>();

        /** The points that make 100%: the maximum, or the bonus if the assignment has only a bonus. */
        int outOf;

        /** The maximum and the bonus. */
        int allPoints;

        List<Integer> teams;
        int seed;

        int codeOf(Upload upload) {
            return corrections.getOrDefault(upload, upload.code());
        }

        boolean isGraded(int code) {
            return graders.containsKey(code) && gradings.contains(new Grading(code, seed, graders.get(code)));
        }

        int points(int code, int strictness) {
            return Math.max(0, code - seed + 1 - strictness) * allPoints / 100;
        }

        /** Lets a grader count for the code without a result, or for all code if the instructor asks for it. */
        void useGrader(int strictness, boolean changesSettings) {
            for (Upload upload : uploads) {
                if (changesSettings || !isGraded(codeOf(upload))) {
                    graders.put(codeOf(upload), strictness);
                }
            }
        }

        /** The last upload of each day, by the class's deadline and by the student's; the oldest first. */
        List<Upload> candidates(int student) {
            List<Upload> own = uploads.stream()
                    .filter(each -> teams.get(each.student()).equals(teams.get(student)))
                    .sorted(Comparator.comparing(Upload::daysLate).thenComparing(Upload::minute))
                    .toList();
            if (student == WITH_GIT) {
                Set<Upload> last = Stream.concat(
                                history.lastOfWindows(Upload::daysLate),
                                history.lastOfWindows(commit -> daysLate(student, commit, 0)))
                        .collect(Collectors.toSet());
                return own.stream().filter(last::contains).toList();
            }
            Map<String, Upload> lastByDay = new HashMap<>();
            for (Upload upload : own) {
                lastByDay.put("class " + upload.daysLate(), upload);
                lastByDay.put("own " + daysLate(student, upload, 0), upload);
            }
            return student == WITHOUT_TIMES
                    ? own
                    : own.stream().filter(lastByDay::containsValue).toList();
        }

        int daysLate(int student, Upload upload, int unknownDays) {
            if (student == WITHOUT_TIMES) {
                return enteredDays.getOrDefault(upload, unknownDays);
            }
            Integer end = extensions.get(student);
            return end == null
                    ? upload.daysLate()
                    : Math.max(0, upload.daysLate() - end + (upload.minute() > LAST_MINUTE_OF_EXTENSION ? 1 : 0));
        }

        /** Whether the results folder has the points and the days of all candidates. */
        boolean knowsAllOf(int student) {
            return candidates(student).stream().noneMatch(this::needsEnteredDays)
                    && candidates(student).stream()
                            .allMatch(upload -> isGraded(codeOf(upload))
                                    && (student != WITHOUT_TIMES || !hasLateRule || enteredDays.containsKey(upload)));
        }

        /** Whether it was written in time, is late only since its rebase, and has no entry of late days yet. */
        boolean needsEnteredDays(Upload commit) {
            return history.authored.containsKey(commit)
                    && daysLate(WITH_GIT, history.authored.get(commit), 0) == 0
                    && daysLate(WITH_GIT, commit, 0) > 0
                    && !confirmedRebases.contains(commit);
        }

        boolean hasRunningExtension(int student) {
            return extensions.getOrDefault(student, 0) == RUNNING_EXTENSION;
        }

        /** The points of the best candidate, however late it is. */
        int bestPoints(int student) {
            return candidates(student).stream()
                    .map(this::codeOf)
                    .mapToInt(code -> points(code, graders.get(code)))
                    .max()
                    .orElse(0);
        }
    }

    final SortedMap<String, Lab> labs;

    final History history = new History();
    final boolean hasLateRule;

    SemesterModel(List<String> order, boolean hasLateRule) {
        this.hasLateRule = hasLateRule;
        labs = new TreeMap<>(Comparator.comparing(order::indexOf));
    }

    /** The grades of {@code student} if each upload whose days are not entered is {@code unknownDays} late. */
    Map<String, String> grades(int student, int unknownDays) {
        Map<String, String> grades = new TreeMap<>();
        int freeDays = 1;
        for (String name : labs.keySet()) {
            Lab lab = labs.get(name);
            int bestTenths = 0;
            int usedDays = 0;
            for (Upload upload : lab.candidates(student)) {
                boolean countsAsInTime =
                        lab.confirmedRebases.contains(upload) || (unknownDays == 0 && lab.needsEnteredDays(upload));
                int days = countsAsInTime ? 0 : lab.daysLate(student, upload, unknownDays);
                int free = Math.min(days, freeDays);
                int code = lab.codeOf(upload);
                int keptWithRule = days > 3 ? 0 : 10 - days + free;
                int keptWithoutRule = student == WITH_GIT && days > 0 ? 0 : 10;
                int tenths = lab.points(code, lab.graders.get(code)) * (hasLateRule ? keptWithRule : keptWithoutRule);
                if (tenths > bestTenths) {
                    bestTenths = tenths;
                    usedDays = free;
                }
            }
            freeDays -= usedDays;
            Integer percent = lab.percents.get(student);
            grades.put(name, Numbers.text(percent == null ? bestTenths / 10.0 : lab.outOf * (double) percent / 100));
        }
        return grades;
    }

    /** Whether the grade can depend on something unknown, in this lab or through the free days of an earlier one. */
    boolean mayBeOpen(int student, String name) {
        return labs.entrySet().stream()
                .filter(lab -> labs.comparator().compare(lab.getKey(), name) <= 0)
                .anyMatch(lab ->
                        !lab.getValue().knowsAllOf(student) || lab.getValue().hasRunningExtension(student));
    }

    static String id(int student) {
        return Integer.toString(1001 + student);
    }
}
