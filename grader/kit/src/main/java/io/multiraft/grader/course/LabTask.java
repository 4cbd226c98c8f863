// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.fasterxml.jackson.databind.JsonNode;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.text.Text;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A small part of a step, which ends with a test that passes. A file such as {@code tasks-lab4.toml} lists the tasks of
 * each step in their order, and the catalogue has their titles. The handout has a section for each.
 *
 * @param number position in the step, from 1
 * @param check name of a test that fails before the task is done, and passes afterwards
 * @param methods what a student writes or changes who follows the skeleton, such as {@code Chunks.read}. Only the check
 *     decides whether a task is done, so other designs need not have these methods
 */
public record LabTask(LabStep step, int number, String check, List<String> methods) {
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
                List<String> methods =
                        LabDescription.strings(task.required("methods")).toList();
                tasks.add(new LabTask(step, number, task.required("check").asText(), methods));
            }
        }
        return tasks;
    }

    /** The tasks of the step with this name, in their order; an optional step has none. */
    public static List<LabTask> of(String step) {
        if (LabStep.find(step).flatMap(LabStep::earlierSkeleton).isPresent()) {
            return List.of(); // the tasks describe today's skeleton
        }
        return ALL.stream().filter(task -> task.step.name().equals(step)).toList();
    }

    /** Whether the test with this name is the check of a task. */
    public static boolean isCheck(String test) {
        return ALL.stream().anyMatch(task -> task.check.equals(test));
    }

    /** What to do, as a sentence without a full stop. */
    public Text title() {
        return Text.of("tasks-" + step.lab() + "." + check);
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

    /** Those of the {@code gaps} that belong to this task, in the order of its methods. */
    public List<UnwrittenMethod> gapsAmong(List<UnwrittenMethod> gaps) {
        return methods.stream()
                .flatMap(method -> gaps.stream().filter(gap -> gap.name().equals(method)))
                .toList();
    }

    /** The command that runs the check. */
    public String command() {
        return Text.english("tasks.command", check);
    }
}
