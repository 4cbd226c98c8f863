// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.collect.Iterables;
import io.multiraft.grader.load.ReferenceJar;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A file with compiled code of the reference, which an instructor publishes at one point of a course. It contains no step
 * that is handed in later.
 *
 * @param name the assignment after whose deadline it is published, or {@link #GIVEN}, or {@link #ALL}
 * @param steps all steps that are public from then on
 * @param labs the labs whose packages have gained steps, and are therefore in the file
 */
public record Publication(String name, List<LabStep> steps, List<String> labs) {
    /** Is published at the start of the course. */
    public static final String GIVEN = "given";

    /** Is published after the course, and also has the steps that no assignment contains. */
    public static final String ALL = "all";

    /** The publications of {@code course}, the earliest first. */
    public static List<Publication> of(Course course) {
        return of(course, LabDescription.NAMES);
    }

    /** The same for a repository that has only these {@code labs}. */
    public static List<Publication> of(Course course, List<String> labs) {
        Map<String, List<LabStep>> stages = new LinkedHashMap<>();
        for (int due = 0; due <= course.assignments().size(); due++) {
            stages.put(due == 0 ? GIVEN : course.assignments().get(due - 1).name(), stepsAfter(course, due));
        }
        stages.put(ALL, LabStep.ALL);
        List<Publication> all = new ArrayList<>();
        stages.forEach((name, stage) -> {
            List<LabStep> steps =
                    stage.stream().filter(step -> labs.contains(step.lab())).toList();
            List<LabStep> before = all.isEmpty() ? List.of() : all.getLast().steps;
            List<String> changed = labs.stream()
                    .filter(lab -> steps.stream().anyMatch(step -> step.changes(lab) && !before.contains(step)))
                    .toList();
            if (!changed.isEmpty()) {
                all.add(new Publication(name, steps, changed));
            }
        });
        return all;
    }

    /** The steps that are public while students work on {@code assignment}. */
    public static List<LabStep> stepsBefore(Course course, Assignment assignment) {
        return stepsAfter(course, course.assignments().indexOf(assignment));
    }

    /** A given step waits for the steps whose code it extends. The warm-up comes with the first step of its lab. */
    private static List<LabStep> stepsAfter(Course course, int assignments) {
        Set<LabStep> steps = new HashSet<>();
        course.assignments().subList(0, assignments).forEach(each -> steps.addAll(each.steps()));
        for (LabStep step : course.given()) {
            if (steps.containsAll(step.ownPrerequisites())) {
                steps.add(step);
            }
        }
        boolean hasFirstStep = steps.contains(LabStep.REQUIRED.get(0));
        for (LabStep step : LabStep.ALL) {
            if (hasFirstStep
                    && step.isWarmUp()
                    && course.assignmentOf(step.name()).isEmpty()) {
                steps.add(step);
            }
        }
        return LabStep.ALL.stream().filter(steps::contains).toList();
    }

    /** The names of the earliest files that together contain the steps {@code needed}. */
    public static List<String> filesWith(Course course, List<LabStep> needed) {
        List<Publication> all = of(course);
        Set<String> files = new LinkedHashSet<>();
        for (String lab : LabDescription.NAMES) {
            List<LabStep> ofLab =
                    needed.stream().filter(step -> step.changes(lab)).toList();
            if (!ofLab.isEmpty()) {
                Publication earliest = Iterables.find(all, each -> each.steps.containsAll(ofLab));
                files.add(earliest.fileName());
            }
        }
        return List.copyOf(files);
    }

    public String fileName() {
        return ReferenceJar.fileName(name);
    }

    /** The steps of which this file has code. */
    public List<LabStep> content() {
        return steps.stream()
                .filter(step -> labs.stream().anyMatch(step::changes))
                .toList();
    }

    /** The names of the steps that the package of {@code lab} lacks. */
    public List<String> withheldFrom(String lab) {
        return LabStep.ALL.stream()
                .filter(step -> step.changes(lab) && !steps.contains(step))
                .map(LabStep::name)
                .toList();
    }
}
