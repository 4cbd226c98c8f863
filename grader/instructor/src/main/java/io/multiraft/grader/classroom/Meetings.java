// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.submission.FileNames;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bug hunts of a class for one assignment. Below {@link LabStore#huntFolder}, each of the {@link #TRIES} has a
 * folder for each student, and {@code keys} has all that students must not see. Thread-safe for different code.
 */
public final class Meetings {
    public static final List<String> TRIES = List.of("first", "spare");

    /**
     * The result of a search.
     *
     * @param code hash of the submission
     * @param minutes the time limit for each step; 0 if the grader has failed, so that the next command tries again
     * @param bug null if there is a {@code problem}
     */
    public record Key(String code, int minutes, PlantedBug bug, String problem) {}

    private final Path home;
    private final LabRecord lab;
    private final Sandbox.Mode sandbox;
    private final int minutes;
    private final Map<Path, Key> keys = new ConcurrentHashMap<>();

    /** {@code home} is the root of this repository. */
    public Meetings(Path home, LabRecord lab, Sandbox.Mode sandbox, int minutes) {
        this.home = home;
        this.lab = lab;
        this.sandbox = sandbox;
        this.minutes = minutes;
        FileAccess.filesIn(lab.store().huntFolder().resolve("keys")).stream()
                .filter(file -> file.getFileName().toString().matches("(?!\\._).*\\.json"))
                .forEach(file -> keys.put(file, JsonFiles.read(file, Key.class).orElseThrow()));
    }

    /** The steps in which {@code result} has earned all points. */
    public static List<String> passedSteps(SubmissionResult result) {
        return Stream.ofNullable(result.report())
                .flatMap(GradeReport::allSteps)
                .filter(step -> step.status() == GradeReport.Status.PASSED
                        || (step.score() > 0 && step.score() == step.max() + step.bonus()))
                .map(GradeReport.Step::step)
                .filter(step -> LabStep.find(step).isPresent())
                .toList();
    }

    /** The file with this {@code extension} that belongs to one try of {@code student}. */
    public Path keyFile(String student, String attempt, String extension) {
        return lab.store()
                .huntFolder()
                .resolve("keys")
                .resolve(FileNames.portable(student) + "-" + attempt + extension);
    }

    /** Prepares one try of {@code student}, who is at {@code position} in the class, unless this has been done. */
    public Key prepare(String student, int position, String attempt, SubmissionResult result) {
        Path file = keyFile(student, attempt, ".json");
        Path folder = lab.store().huntFolder().resolve(attempt).resolve(FileNames.portable(student));
        SortedMap<String, byte[]> code = lab.store().code(result.code());
        Key key = keys.get(file);
        if (code.isEmpty()) {
            return new Key(result.code(), 0, null, "the stored code was changed or deleted; grade its download again");
        } else if (key == null || !key.code().equals(result.code()) || (key.bug() == null && key.minutes() < minutes)) {
            key = search(result, code, position, TRIES.indexOf(attempt));
            FileAccess.deleteFolder(folder);
            FileAccess.runUnchecked(() -> Files.deleteIfExists(keyFile(student, attempt, ".html")));
            JsonFiles.write(file, key);
            keys.put(file, key);
        }
        if (key.bug() != null && !LabHome.isHunt(folder)) {
            new HuntFolder(folder).write(code, key.bug());
        }
        return key;
    }

    private Key search(SubmissionResult result, SortedMap<String, byte[]> code, int position, int attempt) {
        LabOptions options = lab.facts().options();
        long secret = RunSeeds.from(options.seed()).of("hunt-" + lab.name(), 0) >>> 16;
        List<String> steps = new ArrayList<>(passedSteps(result));
        Collections.rotate(steps, Math.floorMod(secret + position + attempt, steps.size()));
        Map<Boolean, Set<String>> usedInSameCode = keys.values().stream()
                .filter(key -> key.bug() != null)
                .collect(Collectors.partitioningBy(
                        key -> key.code().equals(result.code()),
                        Collectors.mapping(key -> key.bug().id(), Collectors.toSet())));
        // the process may have to grade the earlier labs before its search
        GradingProcess process =
                new GradingProcess(home, Duration.ofMinutes(minutes).plusMinutes(options.timeLimitMinutes()), sandbox);
        for (String step : steps) {
            PlantedBug.Request request = new PlantedBug.Request(
                    step,
                    secret + (long) position * TRIES.size() + attempt,
                    usedInSameCode.get(true),
                    usedInSameCode.get(false),
                    minutes,
                    options.isolated() ? sandbox : null);
            GradingProcess.Outcome<PlantedBug> outcome = process.plant(code, result.settings(), request);
            if (outcome.report().isPresent()) {
                return new Key(result.code(), minutes, outcome.report().get(), null);
            } else if (!outcome.timedOut() && outcome.exitCode() != 0) {
                return new Key(
                        result.code(),
                        0,
                        null,
                        "the search has failed: "
                                + outcome.messages().lines().findFirst().orElse("no message"));
            }
        }
        return new Key(
                result.code(),
                minutes,
                null,
                "no good bug was found in " + String.join(", ", steps) + " within " + minutes
                        + " min each; a higher --time-limit searches again");
    }
}
