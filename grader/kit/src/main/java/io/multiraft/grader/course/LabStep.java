// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A step of a lab, as its {@link LabDescription} has it. Each step is written and graded separately.
 *
 * @param name for example {@code 1A}
 * @param lab name of the lab that the step belongs to
 * @param handout section of the handout about this step; the key {@code handout} of a step names a page of its own
 * @param optional whether the step is graded only when it is named, and never counts for its lab
 * @param needs the steps of earlier labs that this step depends on; if there are none, it depends on all of them
 * @param extendsLayer a layer of an earlier lab that students extend in this step, so that the reference's cannot
 *     replace it
 * @param rules a few words for each rule, by a name like {@code 1A.9}. A demand that the handout does not number has a
 *     word in place of the number
 */
public record LabStep(
        String name,
        String lab,
        String handout,
        boolean optional,
        List<String> needs,
        Optional<Layer> extendsLayer,
        Map<String, String> rules) {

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
                        REQUIRED.get(REQUIRED.size() - 1).name)));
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

    /**
     * The next required step; empty if there is none, or if its handout is not in the repository {@code home}. A
     * repository for students may leave out the later labs.
     */
    public Optional<LabStep> next(Path home) {
        return ALL.stream()
                .skip(ALL.indexOf(this) + 1L)
                .filter(step -> !step.optional)
                .findFirst()
                .filter(step -> Files.exists(home.resolve(step.page())));
    }
}
