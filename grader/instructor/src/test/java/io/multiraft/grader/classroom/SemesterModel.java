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
import java.util.stream.IntStream;

/**
 * What the grades of a semester must be, without any files. A submission may be 3 days late, a day costs 10%, and each
 * student has one free day. The code of an upload is the number of points that it earns with the seed 1 and
 * the first grader. A later grader is known by its strictness, which is the number of points that it gives less.
 */
final class SemesterModel {
    static final int STUDENTS = 4;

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
        int freeDays = 1;
        for (String name : labs.keySet()) {
            Lab lab = labs.get(name);
            Upload upload = lab.uploads.stream()
                    .filter(each -> lab.teams.get(each.student()).equals(lab.teams.get(student)))
                    .max(Comparator.comparing((Upload each) -> each.daysLate() <= 3)
                            .thenComparing(Upload::daysLate)
                            .thenComparing(Upload::minute))
                    .orElse(null);
            if (upload == null) {
                grades.put(name, new Grade(null, "0"));
                continue;
            }
            int code = lab.codeOf(upload);
            boolean isGraded = lab.isGraded(code);
            int points = upload.daysLate() > 3 ? 0 : lab.points(code, lab.graders.get(code));
            int free = upload.daysLate() > 3 || (isGraded && points == 0) ? 0 : Math.min(freeDays, upload.daysLate());
            freeDays -= free;
            grades.put(
                    name,
                    new Grade(upload, isGraded ? Numbers.text(points * (10 - upload.daysLate() + free) / 10.0) : ""));
        }
        return grades;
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
