// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What students hand in at one deadline.
 *
 * @param steps the required steps and those for a bonus, in their usual order
 * @param puzzles the names of the puzzles that the course file lists, required or for a bonus
 * @param bonus the names of the steps and puzzles whose points do not raise the maximum
 */
public record Assignment(String name, List<LabStep> steps, List<String> puzzles, Set<String> bonus) {
    /** An assignment in which all {@code steps} are required. */
    static Assignment of(String name, List<LabStep> steps) {
        return new Assignment(name, steps, List.of(), Set.of());
    }

    /** The names of the steps and puzzles. */
    public List<String> parts() {
        return Stream.concat(steps.stream().map(LabStep::name), puzzles.stream())
                .toList();
    }

    /** The labs of the steps, the earliest first; none if there are only puzzles. */
    public List<String> labs() {
        return steps.stream().map(LabStep::lab).distinct().toList();
    }
}
