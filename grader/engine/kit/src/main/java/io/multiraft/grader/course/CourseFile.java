// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@link Course#PATH}, and explains each mistake with its line. {@link Points} checks the table of points. */
public final class CourseFile {
    /** The folder with the tables that describe puzzles. */
    public static final String PUZZLES = "grader/puzzles";

    /** A name is also that of files, of a column, and of a target on the command line. */
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}_-]{0,39}");

    private static final Pattern RESERVED =
            Pattern.compile("(?i)\\d[A-Z]|puzzle-.*|.*-hunt|all|given|scenarios|exports|feedback"
                    + "|replaced-rosters|student|submission|name|id|total|remarks|con|prn|aux|nul|(com|lpt)\\d");

    private final TomlValue root;
    private final List<String> puzzles;

    /** Where the file lists each step and puzzle. */
    private final Map<String, TomlValue> places = new HashMap<>();

    CourseFile(Path home) {
        root = TomlValue.read(home.resolve(Course.PATH), Course.PATH);
        puzzles = puzzleNames(home);
    }

    /** The files that describe puzzles. They contain no code. */
    public static List<Path> puzzleFiles(Path home) {
        return FileAccess.filesIn(home.resolve(PUZZLES)).stream()
                .filter(file -> file.toString().endsWith(".toml"))
                .filter(file -> !SolutionFiles.isLeftover(FileAccess.relativePath(home, file)))
                .toList();
    }

    static List<String> puzzleNames(Path home) {
        return puzzleFiles(home).stream()
                .flatMap(file -> TomlValue.read(file, FileAccess.relativePath(home, file)).entries().stream())
                .map(TomlValue::key)
                .toList();
    }

    Course read() {
        requireKeys(root, List.of("assignments", "given", "points", "max-actions"));
        requireKeys(root.get("max-actions"), puzzles);
        root.get("max-actions").entries().forEach(limit -> limit.wholeNumber(1));
        TomlValue all = root.get("assignments");
        if (!all.node().isArray()
                || all.node().isEmpty()
                || !all.items().stream().allMatch(each -> each.node().isObject())) {
            throw all.mistake(Text.format("course.no-assignments"));
        }
        List<LabStep> given = stepsAmong(parts(root.get("given")));
        List<Assignment> assignments = new ArrayList<>();
        for (TomlValue table : all.items()) {
            assignments.add(assignment(table, assignments));
        }
        Course course = new Course(List.copyOf(assignments), given, root);
        for (Assignment assignment : assignments) {
            List<LabStep> published = Publication.stepsBefore(course, assignment);
            assignment.steps().forEach(step -> requirePrerequisites(step, course, published));
        }
        return course;
    }

    private static void requireKeys(TomlValue table, List<String> keys) {
        for (TomlValue entry : table.entries()) {
            String key = entry.key();
            if (!keys.contains(key)) {
                throw entry.mistake(
                        switch (key) {
                            case "deadline", "deadlines", "due", "weight", "weights" ->
                                Text.format("course.key-of-rules", key);
                            case "points", "max-actions" -> Text.format("course.key-of-section", key);
                            case "given" -> Text.format("course.key-of-top", key);
                            default ->
                                Text.format(
                                        "course.unknown-key",
                                        key,
                                        Names.didYouMean(key, keys.stream()),
                                        Text.list(keys));
                        });
            }
        }
    }

    private Assignment assignment(TomlValue table, List<Assignment> earlier) {
        requireKeys(table, List.of("name", "steps", "puzzles", "bonus"));
        String name = Normalizer.normalize(table.get("name").string().strip(), Normalizer.Form.NFKC);
        if (!NAME.matcher(name).matches()) {
            throw table.get("name").mistake(Text.format("course.invalid-name"));
        } else if (RESERVED.matcher(name).matches()
                || earlier.stream().map(Assignment::name).anyMatch(name::equalsIgnoreCase)) {
            throw table.get("name").mistake(Text.format("course.name-taken", name));
        }
        List<String> parts = parts(table.get("steps"));
        parts.addAll(parts(table.get("puzzles")));
        List<String> bonus = parts(table.get("bonus"));
        parts.addAll(bonus);
        if (parts.isEmpty()) {
            throw table.mistake(Text.format("course.empty-assignment", name));
        }
        return new Assignment(
                name,
                stepsAmong(parts),
                parts.stream().filter(puzzles::contains).toList(),
                Set.copyOf(bonus));
    }

    private static List<LabStep> stepsAmong(List<String> parts) {
        return LabStep.ALL.stream().filter(step -> parts.contains(step.name())).toList();
    }

    /** The names of the steps and puzzles in {@code list}. A lab stands for its required steps. */
    private List<String> parts(TomlValue list) {
        List<String> known = switch (list.key()) {
            case "puzzles" -> puzzles;
            case "bonus" ->
                Stream.concat(LabStep.namesOf(LabStep.ALL).stream(), puzzles.stream())
                        .toList();
            default -> LabStep.namesOf(LabStep.ALL);
        };
        List<String> parts = new ArrayList<>();
        for (TomlValue item : list.items()) {
            String word =
                    item.node().isString() ? item.string().strip() : item.node().toString();
            List<String> ofLab = LabStep.namesOf(Course.requiredStepsOf(word));
            List<String> meant = known.stream()
                    .filter(name -> name.equalsIgnoreCase(word) || ofLab.contains(name))
                    .toList();
            if (meant.isEmpty()) {
                throw item.mistake(Text.format("course.unknown-part", list.key(), word, Text.list(known)));
            }
            parts.addAll(meant);
        }
        for (String part : parts) {
            if (places.put(part, list) != null) {
                throw list.mistake(Text.format("course.listed-twice", part));
            }
        }
        return parts;
    }

    /** Students must have written each prerequisite by then, unless a {@code published} reference can stand in. */
    private void requirePrerequisites(LabStep step, Course course, List<LabStep> published) {
        for (LabStep needed : step.prerequisites()) {
            boolean isOwn = step.changes(needed.lab());
            boolean isDue = course.isDueBy(needed.name(), step.name());
            boolean isWritten = isDue && (course.isRequired(needed.name()) || course.isBonus(step.name()));
            if (isWritten || (!isOwn && published.contains(needed))) {
                continue;
            }
            String key;
            if (course.assignmentOf(needed.name()).isPresent()) {
                key = isDue ? "course.needs-bonus" : "course.needs-later";
            } else if (course.given().contains(needed)) {
                key = isOwn ? "course.needs-own" : "course.needs-unpublished";
            } else {
                key = isOwn ? "course.needs-left-out" : "course.needs-given";
            }
            throw places.get(step.name())
                    .mistake(
                            key.equals("course.needs-given")
                                    ? Text.format(key, step.name(), needed.name(), stepsToGive(course))
                                    : Text.format(key, step.name(), needed.name()));
        }
    }

    /** The items of a list {@code given} that has the present ones, and all steps that are needed and left out. */
    private static String stepsToGive(Course course) {
        Set<LabStep> steps = new HashSet<>(course.given());
        course.assignments()
                .forEach(assignment -> assignment.steps().forEach(step -> steps.addAll(step.prerequisites())));
        return LabStep.ALL.stream()
                .filter(step ->
                        steps.contains(step) && course.assignmentOf(step.name()).isEmpty())
                .map(step -> '"' + step.name() + '"')
                .collect(Collectors.joining(", "));
    }
}
