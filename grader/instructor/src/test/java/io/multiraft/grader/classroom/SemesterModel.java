// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.table.Numbers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * What the grades of a semester must be, without any files. A submission may be 3 days late, a day costs 10%, and each
 * student has one free day. The code of an upload is the number of points that it earns with the seed 1 and
 * the first grader. A later grader is known by its strictness, which is the number of points that it gives less.
 *
 * <p>One more student works alone, and the platform only marks that student's uploads as late. A grade is open, which is an
 * empty cell, while its result, its late days or its free days are unknown. A grade that the instructor has set is final.
 */
final class SemesterModel {
    static final int STUDENTS = 5;

    /** The student whose uploads have no time. */
    static final int WITHOUT_TIMES = STUDENTS - 1;

    /** {@code minute} is unique, and orders the uploads of a day. */
    record Upload(int student, int daysLate, int minute, int code) {}

    record Grading(int code, int seed, int strictness) {}

    /** What is known about one lab. */
    static final class Lab {
        final Set<Upload> uploads = new HashSet<>();
        final Map<Upload, Integer> corrections = new HashMap<>();
        final Set<Grading> gradings = new HashSet<>();

        /** By the code, the strictness of the grader whose result counts, or will count. */
        final Map<Integer, Integer> graders = new HashMap<>();

        /** The gradings that have come to no verdict. */
        final Set<Grading> failures = new HashSet<>();

        /** The grades that the instructor has set, in percent, by student. */
        final Map<Integer, Integer> percents = new HashMap<>();

        /** The late days of the student {@link #WITHOUT_TIMES}; null until the instructor enters them. */
        Integer enteredDays;

        /** The points that make 100%: the maximum, or the bonus if the assignment has only a bonus. */
        int outOf;

        List<Integer> teams;
        int seed;

        int codeOf(Upload upload) {
            return corrections.getOrDefault(upload, upload.code());
        }

        boolean isGraded(int code) {
            return graders.containsKey(code) && gradings.contains(new Grading(code, seed, graders.get(code)));
        }

        int points(int code, int strictness) {
            return Math.max(0, code - seed + 1 - strictness);
        }

        /** Lets a grader count for the code without a result, or for all code if the instructor asks for it. */
        void useGrader(int strictness, boolean changesSettings) {
            for (Upload upload : uploads) {
                if (changesSettings || !isGraded(codeOf(upload))) {
                    graders.put(codeOf(upload), strictness);
                }
            }
        }
    }

    /** {@code upload} is null if nothing was handed in. */
    record Grade(Upload upload, String cell) {}

    final SortedMap<String, Lab> labs;

    SemesterModel(List<String> order) {
        labs = new TreeMap<>(Comparator.comparing(order::indexOf));
    }

    Map<String, Grade> grades(int student) {
        Map<String, Grade> grades = new TreeMap<>();
        Set<Integer> freeDays = Set.of(1); // all numbers that are possible
        for (String name : labs.keySet()) {
            Lab lab = labs.get(name);
            Upload upload = uploadOf(student, lab);
            boolean isSet = lab.percents.containsKey(student);
            Set<String> cells = new HashSet<>();
            Set<Integer> left = new HashSet<>(upload == null ? freeDays : Set.of());
            for (int available : upload == null ? Set.<Integer>of() : freeDays) {
                boolean hasDays = student != WITHOUT_TIMES || lab.enteredDays != null;
                int days =
                        student == WITHOUT_TIMES ? Objects.requireNonNullElse(lab.enteredDays, 0) : upload.daysLate();
                int code = lab.codeOf(upload);
                boolean isKnown = hasDays && lab.isGraded(code);
                int points = days > 3 ? 0 : lab.points(code, lab.graders.get(code));
                int free = days > 3 || (isKnown && points == 0) ? 0 : Math.min(available, days);
                cells.add(isKnown ? Numbers.text(points * (10 - days + free) / 10.0) : "");
                left.add(available - free);
                if (!isKnown && !isSet) {
                    left.addAll(hasDays ? List.of(available) : List.of(available, 0));
                }
            }
            freeDays = left;
            String cell = upload == null ? "0" : cells.size() == 1 ? Iterables.getOnlyElement(cells) : "";
            if (isSet) {
                cell = knowsMaximum(lab) ? Numbers.text(lab.outOf * (double) lab.percents.get(student) / 100) : "";
            }
            grades.put(name, new Grade(upload, cell));
        }
        return grades;
    }

    private static Upload uploadOf(int student, Lab lab) {
        return lab.uploads.stream()
                .filter(each -> lab.teams.get(each.student()).equals(lab.teams.get(student)))
                .max(Comparator.comparing((Upload each) -> each.daysLate() <= 3)
                        .thenComparing(Upload::daysLate)
                        .thenComparing(Upload::minute))
                .orElse(null);
    }

    /** The results folder learns the points of an assignment from a result. */
    private static boolean knowsMaximum(Lab lab) {
        return IntStream.range(0, STUDENTS)
                .mapToObj(student -> uploadOf(student, lab))
                .filter(Objects::nonNull)
                .map(lab::codeOf)
                .anyMatch(code -> lab.isGraded(code)
                        || lab.failures.contains(new Grading(code, lab.seed, lab.graders.get(code))));
    }

    /** The cells of the table, by a text such as {@code 1001, lab3}. */
    Map<String, String> cells() {
        Map<String, String> cells = new TreeMap<>();
        IntStream.range(0, STUDENTS)
                .forEach(student ->
                        grades(student).forEach((lab, grade) -> cells.put(id(student) + ", " + lab, grade.cell())));
        return cells;
    }

    static String id(int student) {
        return Integer.toString(1001 + student);
    }
}
