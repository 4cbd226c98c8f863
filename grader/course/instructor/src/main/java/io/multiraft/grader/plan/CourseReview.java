// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.plan;

import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.course.Publication;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the settings of a course that are valid, but do not do what their author probably wants. */
public final class CourseReview {
    private static final Pattern LIKE_COURSE_FILE = Pattern.compile("(?i)(courses?|.*-weeks)\\.toml(\\.txt)?");

    private final TestCatalogue catalogue;
    private final Course course;
    private final Set<Text> warnings = new LinkedHashSet<>();
    private final List<Text> mistakes = new ArrayList<>();

    /** Reviews the course of the repository {@code home}. */
    public CourseReview(Path home) {
        catalogue = new TestCatalogue(home);
        course = catalogue.course();
        Puzzles puzzles = new Puzzles(home);
        warnings.addAll(puzzles.warnings());
        puzzles.all().forEach(puzzle -> review(puzzle, home.resolve(puzzle.referenceAnswerPath())));
        catalogue.points().settings().forEach(this::review);
        LabStep.ALL.forEach(this::review);
        if (!course.hasFile()) {
            findMisplacedFile(home);
        }
    }

    private void findMisplacedFile(Path home) {
        for (Path folder : List.of(home, home.resolve("grader"))) {
            for (Path file : FileAccess.list(folder)) {
                if (LIKE_COURSE_FILE.matcher(file.getFileName().toString()).matches()) {
                    warnings.add(Text.of("plan.misplaced", FileAccess.relativePath(home, file), Course.PATH));
                }
            }
        }
    }

    /** One line for each finding. */
    public List<String> warnings() {
        return Stream.concat(mistakes.stream(), warnings.stream())
                .map(each -> Text.format("usage.warning", each))
                .toList();
    }

    /** Refuses a course file with points that students cannot earn in time. */
    public CourseReview requireFeasible() {
        if (!mistakes.isEmpty()) {
            throw new IllegalArgumentException(
                    Course.PATH + ": " + mistakes.get(0).shown());
        }
        return this;
    }

    private void review(Puzzle puzzle, Path answer) {
        String name = puzzle.name();
        boolean isListed = course.assignmentOf(name).isPresent();
        if (puzzle.scoring().labInTable().isPresent()
                && (isListed || puzzle.gradedWith().isEmpty())) {
            warnings.add(Text.of(isListed ? "plan.graded-with-overridden" : "plan.graded-with-left-out", name));
        }
        if (puzzle.gradedWith().isEmpty()) {
            if (Stream.of("points", "max-actions")
                    .anyMatch(table -> !course.file().get(table).get(name).isMissing())) {
                warnings.add(Text.of("plan.no-effect", Course.PATH, name, name));
            }
            return;
        }
        reviewNeededSteps(puzzle, isListed);
        OptionalInt limit = puzzle.scoring().maxActions();
        if (limit.isPresent() && Files.exists(answer)) {
            int length = RunFile.read(answer).actions().size();
            if (length > limit.getAsInt()) {
                warnings.add(Text.of("plan.limit-too-low", name, length));
            }
        }
    }

    /** A puzzle can be played only when the reference of its steps is published. */
    private void reviewNeededSteps(Puzzle puzzle, boolean isListed) {
        Assignment assignment = course.named(puzzle.gradedWith().get());
        List<LabStep> missing = new ArrayList<>(puzzle.neededSteps());
        missing.removeAll(Publication.stepsBefore(course, assignment));
        if (missing.isEmpty()) {
            return;
        }
        List<LabStep> never = missing.stream()
                .filter(step -> course.leavesOut(step.name()) && !course.given().contains(step))
                .toList();
        Text problem = never.isEmpty()
                ? Text.of(
                        "plan.puzzle-too-early", puzzle.name(), assignment.name(), Text.list(LabStep.namesOf(missing)))
                : Text.of("plan.puzzle-needs-left-out", puzzle.name(), Text.list(LabStep.namesOf(never)));
        (isListed ? mistakes : warnings).add(problem);
    }

    private void review(Points.Setting setting) {
        List<String> rounded = catalogue.points().roundedToZero(setting.name());
        if (course.goesLabByLab() && LabStep.isOptional(setting.step())) {
            warnings.add(Text.of("plan.optional-step", setting.file(), setting.step(), Course.PATH));
        } else if (course.leavesOutUnassignedWork()
                && course.assignmentOf(setting.step()).isEmpty()) {
            warnings.add(Text.of("plan.no-effect", setting.file(), setting.name(), setting.step()));
        } else if (setting.points() != catalogue.points().sumOf(setting.name())) {
            warnings.add(Text.of("plan.overridden", setting.file(), setting.name(), Course.PATH));
        } else if (setting.points() > 0 && !rounded.isEmpty()) {
            warnings.add(
                    Text.of("plan.too-few-points", setting.step(), rounded.size(), setting.points() + rounded.size()));
        }
    }

    private void review(LabStep step) {
        for (LabStep needed : step.ownPrerequisites()) {
            if (course.given().contains(step)
                    && course.leavesOut(needed.name())
                    && !course.given().contains(needed)) {
                warnings.add(Text.of("plan.given-never", step.name(), needed.name()));
            } else if (course.assignmentOf(step.name()).isPresent()
                    && catalogue.pointsOf(step) > 0
                    && catalogue.pointsOf(needed) == 0) {
                warnings.add(Text.of("plan.needed-without-points", step.name(), needed.name()));
            }
        }
    }
}
