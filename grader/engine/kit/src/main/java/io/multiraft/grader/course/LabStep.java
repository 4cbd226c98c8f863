// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A step of a lab, as its {@link LabDescription} has it. Each step is written and graded separately.
 *
 * @param name for example {@code 1A}
 * @param lab name of the lab that the step belongs to
 * @param handout section of the handout about this step; the key {@code handout} of a step names a page of its own
 * @param optional whether the step counts only if a {@link Course} file says so
 * @param buildsOn the steps without whose code the tests of this step cannot pass; by default, the lab's previous step
 * @param needs the steps that a student's earlier lab must pass to be used for this step; if there are none, all
 * @param extendsLayer a layer of an earlier lab that students extend in this step, so that the reference's cannot
 *     replace it
 */
public record LabStep(
        String name,
        String lab,
        String handout,
        boolean optional,
        List<String> buildsOn,
        List<String> needs,
        Optional<Layer> extendsLayer) {

    /** All steps, in the order in which students do them. */
    public static final List<LabStep> ALL =
            LabDescription.ALL.stream().flatMap(lab -> lab.steps().stream()).toList();

    /** The steps that count for their labs. */
    public static final List<LabStep> REQUIRED =
            ALL.stream().filter(step -> !step.optional).toList();

    /** The step with this name, if there is one; upper and lower case are equivalent. */
    public static Optional<LabStep> find(String name) {
        return ALL.stream().filter(step -> step.name.equalsIgnoreCase(name)).findFirst();
    }

    /**
     * The step with this name; upper and lower case are equivalent.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static LabStep named(String name) {
        return find(name)
                .orElseThrow(() -> new IllegalArgumentException(Text.format(
                        "course.no-such-step",
                        name,
                        REQUIRED.get(0).name,
                        REQUIRED.get(1).name,
                        REQUIRED.getLast().name)));
    }

    /** Whether there is an optional step with this name. */
    public static boolean isOptional(String name) {
        return find(name).filter(LabStep::optional).isPresent();
    }

    /** Whether this is the warm-up: an optional step that comes before all required ones. */
    public boolean isWarmUp() {
        return ALL.indexOf(this) < ALL.indexOf(REQUIRED.get(0));
    }

    /** Path of the page that contains the section {@link #handout}. */
    public String page() {
        return handout.replaceAll("#.*", "");
    }

    /** What students write in this step, in the reader's language. */
    public String title() {
        return titleText().shown();
    }

    /** What students write in this step. */
    public Text titleText() {
        return Text.of(lab + ".step." + name);
    }

    /** The ids of the {@linkplain Rule rules} that its section of the handout states, in their order. */
    public List<String> rules() {
        return Handout.of(page(), Language.ENGLISH).rules().stream()
                .filter(rule -> rule.startsWith(name + "."))
                .toList();
    }

    /** All steps that this one builds on, directly or not, in their usual order. */
    public List<LabStep> prerequisites() {
        Set<String> names = new HashSet<>(buildsOn);
        for (LabStep earlier : ALL.reversed()) {
            if (names.contains(earlier.name)) {
                names.addAll(earlier.buildsOn);
            }
        }
        return ALL.stream().filter(step -> names.contains(step.name)).toList();
    }

    /** The prerequisites in the packages that this step changes. The reference cannot stand in for them. */
    public List<LabStep> ownPrerequisites() {
        return prerequisites().stream().filter(step -> changes(step.lab)).toList();
    }

    /** Whether this step has code in the package of the lab {@code labName}. */
    public boolean changes(String labName) {
        return lab.equals(labName)
                || extendsLayer.filter(layer -> layer.belongsTo(labName)).isPresent();
    }

    /** The names of {@code steps}, in their usual order. */
    public static List<String> namesOf(Collection<LabStep> steps) {
        return ALL.stream().filter(steps::contains).map(LabStep::name).toList();
    }
}
