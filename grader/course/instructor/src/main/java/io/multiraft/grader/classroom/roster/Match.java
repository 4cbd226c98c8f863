// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import java.util.Collection;
import java.util.List;

/**
 * Whose a file is.
 *
 * @param students empty if the file belongs to nobody or if this is not clear; several if they hand in together
 * @param candidates the students between whom the name does not decide; empty if {@code students} is not
 * @param isCertain false if the instructor should check the assignment
 */
public record Match(List<Student> students, List<Student> candidates, boolean isCertain) {
    /** The name mentions nobody. */
    public static final Match NOBODY = new Match(List.of(), List.of(), true);

    /** A certain match. */
    public static Match of(Collection<Student> students) {
        return new Match(List.copyOf(students), List.of(), true);
    }

    /** A name that fits each of {@code candidates}. */
    public static Match ambiguous(Collection<Student> candidates) {
        return new Match(List.of(), List.copyOf(candidates), true);
    }

    /** The same match, which the instructor should check. */
    public Match uncertain() {
        return new Match(students, candidates, false);
    }

    /** Whether the file has an owner. */
    public boolean hasOwner() {
        return !students.isEmpty();
    }

    /** Whether the name mentions anybody, even if not clearly. */
    public boolean mentionsAnybody() {
        return hasOwner() || !candidates.isEmpty();
    }

    /** Decides between the {@link #candidates}, if {@code other} mentions exactly one of them. */
    public Match narrowedBy(Match other) {
        List<Student> both =
                candidates.stream().filter(other.students::contains).toList();
        return both.size() == 1 ? of(both) : this;
    }
}
