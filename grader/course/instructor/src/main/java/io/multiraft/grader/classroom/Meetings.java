// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.MeetingKeys.Try;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.Baseline;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Plants the bugs of a class for one assignment. Thread-safe for different code. */
public final class Meetings {
    /** The number of bits dropped from the secret, so that adding a position in the class cannot overflow. */
    private static final int SPARE_BITS = 16;

    /** What {@link #check} has found. */
    public enum Check {
        /** The original ends the hunt, and the bug still fails a test. The key and the folder are up to date. */
        KEPT,
        /** No test tells the bug from the original any more. */
        NO_LONGER_SHOWS,
        /** The check has come to no result. */
        FAILED
    }

    private final GradedAssignment lab;
    private final GradingProcess process;
    private final int minutes;
    private final MeetingKeys keys;

    /** The keys of the class that have a bug. */
    private final List<MeetingKeys.Key> planted = new CopyOnWriteArrayList<>();

    /** What this command has measured, by the hash of the code and the name of the lab. */
    private final Map<String, Baseline> baselines = new ConcurrentHashMap<>();

    /** {@code home} is the root of this repository. Outdated keys of the {@code students} must have been withdrawn. */
    public Meetings(Path home, GradedAssignment lab, List<String> students, Sandbox.Mode sandbox, int minutes) {
        this.lab = lab;
        this.minutes = minutes;
        // before its search, the process may have to grade this lab and the earlier ones
        Duration timeLimit =
                Duration.ofMinutes(minutes).plusMinutes(lab.options().timeLimitMinutes());
        process = new GradingProcess(home, timeLimit, sandbox);
        keys = new MeetingKeys(lab);
        students.forEach(student -> planted.addAll(keys.planted(student).values()));
    }

    /** The steps in which {@code result} has passed a test. */
    public static List<GradeReport.Step> usableSteps(SubmissionResult result) {
        return result.steps()
                .filter(step -> LabStep.find(step.step()).isPresent())
                .filter(step -> step.status() == GradeReport.Status.PASSED || step.score() > 0)
                .toList();
    }

    /** Prepares one try of {@code student}, who is at {@code position} in the class, unless this has been done. */
    public MeetingKeys.Key prepare(String student, int position, Try attempt, SubmissionResult result) {
        SortedMap<String, byte[]> code = lab.store().code(result.code());
        if (code.isEmpty()) {
            return withoutBug(result, 0, "the stored code was changed or deleted; grade its download again");
        }
        Path folder = keys.copy(student, attempt);
        MeetingKeys.Key key = keys.read(student, attempt).orElse(null);
        if (key == null || (key.bug() == null && key.minutes() < minutes)) {
            key = search(result, code, position, attempt);
            FileAccess.deleteFolder(folder);
            keys.write(student, attempt, key);
        }
        if (key.bug() != null && !LabHome.isHunt(folder)) {
            new HuntFolder(folder).write(code, key.bug());
        }
        return key;
    }

    /** Checks a try that another grader has prepared. A repair that the student has begun stays in the folder. */
    public Check check(String student, Try attempt, SubmissionResult result) {
        MeetingKeys.Key key = keys.read(student, attempt).orElseThrow();
        String codeAndLab = result.code() + LabStep.named(key.bug().step()).lab();
        PlantedBug.Request request = PlantedBug.Request.toCheck(key.bug(), isolation(), baselines.get(codeAndLab));
        GradingProcess.Outcome<PlantedBug> outcome =
                process.plant(lab.store().code(result.code()), result.settings(), request);
        if (outcome.report().isEmpty()) {
            return outcome.timedOut() || outcome.exitCode() != 0 ? Check.FAILED : Check.NO_LONGER_SHOWS;
        }
        Baseline baseline = outcome.report().get().baseline();
        baselines.put(codeAndLab, baseline);
        Path folder = keys.copy(student, attempt);
        if (LabHome.isHunt(folder)) {
            new HuntFolder(folder).writeBaseline(baseline);
        }
        keys.write(student, attempt, key.with(key.bug().with(baseline)));
        return Check.KEPT;
    }

    /** Null if the code runs without isolation. */
    private Sandbox.Mode isolation() {
        return lab.options().isolated() ? process.sandbox() : null;
    }

    private MeetingKeys.Key search(SubmissionResult result, SortedMap<String, byte[]> code, int position, Try attempt) {
        long secret = RunSeeds.from(lab.options().seed()).of("hunt-" + lab.name(), 0) >>> SPARE_BITS;
        int number = attempt == Try.FIRST ? 0 : 1;
        long seed = secret + (long) position * Try.values().length + number;
        List<String> steps = stepsInOrder(result, secret + position + number);
        Set<String> inSameCode = new HashSet<>();
        Set<String> inOtherCode = new HashSet<>();

        for (MeetingKeys.Key other : planted) {
            (other.code().equals(result.code()) ? inSameCode : inOtherCode)
                    .add(other.bug().id());
        }
        Set<String> remarks = new LinkedHashSet<>();
        remarks.add("no suitable bug was found in " + String.join(", ", steps) + " within " + minutes
                + " min each; a higher --time-limit searches again");
        for (String step : steps) {
            String codeAndLab = result.code() + LabStep.named(step).lab();
            PlantedBug.Request request = new PlantedBug.Request(
                    step,
                    seed,
                    inSameCode,
                    inOtherCode,
                    minutes,
                    isolation(),
                    baselines.get(codeAndLab),
                    /* planted= */ null);
            GradingProcess.Outcome<PlantedBug> outcome = process.plant(code, result.settings(), request);
            if (outcome.report().isPresent()) {
                PlantedBug bug = outcome.report().get();
                MeetingKeys.Key key = new MeetingKeys.Key(result.code(), keys.seed(), minutes, bug, null);
                planted.add(key);
                baselines.put(codeAndLab, bug.baseline());
                return key;
            } else if (!outcome.timedOut() && outcome.exitCode() != 0) {
                String cause = outcome.messages().lines().findFirst().orElse("no message");
                return withoutBug(result, 0, "the search has failed: " + cause);
            }
            remarks.addAll(outcome.messages().lines().toList());
        }
        return withoutBug(result, minutes, String.join("; ", remarks));
    }

    /** Steps with full marks come first, because the planted bug is then the only known one. */
    private static List<String> stepsInOrder(SubmissionResult result, long rotation) {
        List<GradeReport.Step> steps = new ArrayList<>(usableSteps(result));
        Collections.rotate(steps, Math.floorMod(rotation, steps.size()));
        steps.sort(Comparator.comparingLong(step -> step.max() + step.bonus() - step.score()));
        return steps.stream().map(GradeReport.Step::step).toList();
    }

    private MeetingKeys.Key withoutBug(SubmissionResult result, int searchedMinutes, String problem) {
        return new MeetingKeys.Key(result.code(), keys.seed(), searchedMinutes, null, problem);
    }
}
