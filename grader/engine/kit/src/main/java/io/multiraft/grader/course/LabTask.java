// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.load.Stubs;
import io.multiraft.grader.text.Text;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * A small part of a step, which ends with a check that passes. A file such as {@code tasks-lab4.toml} lists the tasks of
 * each step in their order, and the catalogue has their titles. The handout has a section for each.
 *
 * @param number position in the step, from 1
 * @param tests the names of the tests that form the task's check. They cover its rules, and need no later task. The first
 *     fails until the task is done, and its name is the key of the title
 * @param methods what a student writes or changes who follows the skeleton, such as {@code Chunks.read}. Only the check
 *     decides whether a task is done, so other designs need not have these methods
 * @param withoutGap those of the {@code methods} for which the skeleton has no gap of this step
 * @param addsCalls those of the {@code methods} that their class does not call before this task. They have no result
 */
public record LabTask(
        LabStep step,
        int number,
        List<String> tests,
        List<String> methods,
        List<String> withoutGap,
        List<String> addsCalls) {
    private static final Pattern TARGET = Pattern.compile("(?i)(\\d[A-Z])[ ,-]*task[ -]*(\\d+)");

    private static final List<LabTask> ALL =
            LabDescription.ALL.stream().flatMap(lab -> read(lab).stream()).toList();

    private static List<LabTask> read(LabDescription lab) {
        URL file = LabTask.class.getResource("tasks-" + lab.name() + ".toml");
        if (file == null) {
            return List.of();
        }
        JsonNode table = LabDescription.readToml(file);
        List<LabTask> tasks = new ArrayList<>();
        for (LabStep step : lab.steps()) {
            int number = 0;
            for (JsonNode task : table.path(step.name())) {
                number++;
                tasks.add(new LabTask(
                        step,
                        number,
                        strings(task, "check"),
                        strings(task, "methods"),
                        strings(task, "withoutGap"),
                        strings(task, "addsCalls")));
            }
        }
        return tasks;
    }

    private static List<String> strings(JsonNode task, String key) {
        return LabDescription.strings(task.path(key)).toList();
    }

    /** The ids of the rules that its section of the handout states. */
    public List<String> rules() {
        return step.rules().stream()
                .filter(rule -> new Rule(rule).task().equals(Optional.of(this)))
                .toList();
    }

    /** The tasks of the step with this name, in their order; an optional step has none. */
    public static List<LabTask> of(String step) {
        return ALL.stream().filter(task -> task.step.name().equals(step)).toList();
    }

    /** Whether the test with this name is part of the check of a task. */
    public static boolean isCheck(String test) {
        return ALL.stream().anyMatch(task -> task.tests.contains(test));
    }

    /** The task whose check has the test with this name. */
    public static Optional<LabTask> checkedBy(String test) {
        return ALL.stream().filter(task -> task.tests.contains(test)).findFirst();
    }

    /**
     * The task that {@code target} names, as in {@code 4Atask3} or {@code 4A task 3}; empty if it has another form.
     *
     * @throws IllegalArgumentException if there is no such task
     */
    public static Optional<LabTask> named(String target) {
        Matcher parts = TARGET.matcher(target);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String step = LabStep.named(parts.group(1)).name();
        return Optional.of(of(step).stream()
                .filter(task -> parts.group(2).equals(Integer.toString(task.number)))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException(Text.format("tasks.no-such-task", step, parts.group(2)))));
    }

    /** The name with which commands select the check, for example {@code 4Atask3}. */
    public String name() {
        return step.name() + "task" + number;
    }

    /** The name of the first test of the check. */
    public String check() {
        return tests.get(0);
    }

    /** What to do, as a sentence without a full stop. */
    public Text title() {
        return Text.of("tasks-" + step.lab() + "." + check());
    }

    /** For example "task 4 of 7: Give each bucket its own keys". */
    public Text heading() {
        return Text.of("tasks.heading", number, of(step.name()).size(), title());
    }

    /** The section of the handout about this task, whose heading is the step's name and the {@link #heading}. */
    public String handout() {
        String words = (step.name() + " " + heading()).toLowerCase(Locale.ROOT);
        return step.page() + "#" + words.replaceAll("[^a-z0-9 _-]", "").replace(' ', '-');
    }

    /** Those of the {@code open} methods that belong to this task, in the order of its methods. */
    public List<UnwrittenMethod> gapsAmong(List<UnwrittenMethod> open) {
        return methods.stream()
                .flatMap(method -> open.stream().filter(gap -> gap.name().equals(method)))
                .toList();
    }

    /** The names of the gaps of the skeleton that this task fills. */
    public List<String> gaps() {
        return methods.stream().filter(method -> !withoutGap.contains(method)).toList();
    }

    /**
     * Whether this task is {@linkplain #isUntouched untouched}, and either in a class that is used or after such a
     * task, which may add the first call. Otherwise, its stubs cannot explain a failure.
     */
    public boolean isStillStub(List<UnwrittenMethod> open, List<UnwrittenMethod> inUsedFiles) {
        return isUntouched(open)
                && (gapsAmong(open).stream().anyMatch(inUsedFiles::contains)
                        || (number > 1 && of(step.name()).get(number - 2).isStillStub(open, inUsedFiles)));
    }

    /**
     * Whether all gaps of this task are among the {@code open} methods, and are still as in the skeleton. A task without
     * gaps improves code that the student has written, and counts as untouched as long as the task before it does.
     */
    public boolean isUntouched(List<UnwrittenMethod> open) {
        if (gaps().isEmpty()) {
            return number > 1 && of(step.name()).get(number - 2).isUntouched(open);
        }
        return gapsAmong(open).stream()
                .filter(Stubs::isUntouched)
                .map(UnwrittenMethod::name)
                .toList()
                .containsAll(gaps());
    }

    /** The command that runs the check. */
    public String command() {
        return Text.english("tasks.command", name());
    }
}
