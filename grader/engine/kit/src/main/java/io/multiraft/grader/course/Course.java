// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.collect.Lists;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a course consists of. Without the {@link CourseFile}, each lab is an assignment with its required steps.
 *
 * @param assignments in the order of their deadlines
 * @param given the steps that students do not write, but get as compiled code
 * @param file the content of the course file
 */
public record Course(List<Assignment> assignments, List<LabStep> given, TomlValue file) {
    /** Path of the course file in a repository. */
    public static final String PATH = "grader/course.toml";

    /**
     * The course of the repository {@code home}.
     *
     * @throws IllegalArgumentException if its course file has a mistake
     */
    public static Course of(Path home) {
        Path repository = LabHome.repositoryOf(home);
        if (Files.exists(repository.resolve(PATH))) {
            return new CourseFile(repository).read();
        }
        List<Assignment> labs = Lists.transform(LabDescription.NAMES, lab -> Assignment.of(lab, requiredStepsOf(lab)));
        return new Course(List.copyOf(labs), List.of(), TomlValue.MISSING);
    }

    static List<LabStep> requiredStepsOf(String lab) {
        return LabStep.REQUIRED.stream()
                .filter(step -> step.lab().equalsIgnoreCase(lab))
                .toList();
    }

    /** Only for code that copies the file or speaks of it. The other methods say what follows from it. */
    public boolean hasFile() {
        return !file.isMissing();
    }

    /** The names of the assignments in the course file; none if there is no such file. */
    public List<String> namesInFile() {
        return hasFile() ? assignments.stream().map(Assignment::name).toList() : List.of();
    }

    /** The assignment with this name, if there is one; upper and lower case are equivalent. */
    public Optional<Assignment> find(String name) {
        return assignments.stream()
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /**
     * What is handed in under this name. Without a course file, this may also be a single step.
     *
     * @throws IllegalArgumentException if there is no such assignment
     */
    public Assignment named(String name) {
        Optional<Assignment> assignment = find(name);
        if (assignment.isPresent()) {
            return assignment.get();
        }
        Optional<LabStep> step = LabStep.find(name);
        if (step.isPresent() && !hasFile()) {
            return Assignment.of(step.get().name(), List.of(step.get()));
        }
        throw new IllegalArgumentException(noSuchAssignment(name, Lists.transform(assignments, Assignment::name)));
    }

    /** Whether the course file has an assignment with this name; upper and lower case are equivalent. */
    public boolean defines(String name) {
        return hasFile() && find(name).isPresent();
    }

    /** Says that {@code name} is none of {@code names}. */
    public static String noSuchAssignment(String name, List<String> names) {
        return Text.format("course.no-such-assignment", name, Names.didYouMean(name, names.stream()), Text.list(names));
    }

    /** The assignment for which {@code part}, the name of a step or puzzle, counts. */
    public Optional<Assignment> assignmentOf(String part) {
        return assignments.stream().filter(each -> each.parts().contains(part)).findFirst();
    }

    public boolean isBonus(String part) {
        return assignments.stream().anyMatch(each -> each.bonus().contains(part));
    }

    public boolean isRequired(String part) {
        return assignmentOf(part).isPresent() && !isBonus(part);
    }

    /** Whether the course file leaves out {@code step}. The warm-up comes with the first step. */
    public boolean leavesOut(String step) {
        if (!leavesOutUnassignedWork() || assignmentOf(step).isPresent()) {
            return false;
        }
        boolean isWarmUp = LabStep.find(step).map(LabStep::isWarmUp).orElse(false);
        return !isWarmUp || leavesOut(LabStep.REQUIRED.get(0).name());
    }

    /** Whether a step or puzzle of no assignment has no points. Otherwise it is optional, and keeps its points. */
    public boolean leavesOutUnassignedWork() {
        return hasFile();
    }

    /** Whether each assignment is one whole lab. Otherwise an assignment may span labs, or return to an earlier one. */
    public boolean goesLabByLab() {
        return !hasFile();
    }

    /** Whether students are expected to have written {@code earlier}, a step of an earlier lab, when they do {@code step}. */
    public boolean expectsBefore(String earlier, LabStep step) {
        return goesLabByLab()
                || isDueBy(earlier, step.name())
                || LabStep.namesOf(step.prerequisites()).contains(earlier);
    }

    /** Whether students write no step of {@code lab}, but get it. */
    public boolean gives(String lab) {
        return given.stream().anyMatch(step -> step.lab().equals(lab))
                && assignments.stream().noneMatch(each -> each.labs().contains(lab));
    }

    /** Chooses the reference for the labs that this course {@link #gives}, except for layers that were chosen by name. */
    public ImplementationChoice withGivenLabs(ImplementationChoice choice) {
        return choice.withReferenceFor(Stream.of(Layer.values())
                .filter(layer -> gives(layer.lab()) && !choice.overrides().containsKey(layer))
                .toList());
    }

    /** Whether {@code part} is handed in, and not later than {@code other}. */
    public boolean isDueBy(String part, String other) {
        return assignmentOf(part).isPresent() && position(part) <= position(other);
    }

    private int position(String part) {
        return assignmentOf(part).map(assignments::indexOf).orElse(assignments.size());
    }

    /** The steps that are not left out, in the order in which students do them. */
    public List<LabStep> steps() {
        if (goesLabByLab()) {
            return LabStep.ALL;
        }
        // the only remaining step without an assignment is the warm-up, which comes first
        return LabStep.ALL.stream()
                .filter(step -> !leavesOut(step.name()))
                .sorted(Comparator.comparing(step -> assignmentOf(step.name()).isPresent() ? position(step.name()) : 0))
                .toList();
    }
}
