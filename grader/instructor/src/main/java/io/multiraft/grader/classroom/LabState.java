// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Sets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the results folder remembers about a lab, besides its submissions.
 *
 * @param assigned the owners that the instructor has named, by the name of a file
 * @param strays the files without an owner that may contain code, by the name of their download
 * @param hiddenTests all tests that were hidden in any grading. A later grader may not know them any more
 */
public record LabState(
        LabOptions options, Map<String, String> assigned, Map<String, List<String>> strays, Set<String> hiddenTests) {

    public LabState {
        assigned = new TreeMap<>(assigned);
        strays = new TreeMap<>(strays);
        hiddenTests = new TreeSet<>(hiddenTests);
    }

    /** The state of a lab that has only options. */
    public static LabState of(LabOptions options) {
        return new LabState(options, Map.of(), Map.of(), Set.of());
    }

    /** This state with everything that {@code newer} says. */
    public LabState updatedBy(LabState newer) {
        Map<String, String> allAssigned = new TreeMap<>(assigned);
        allAssigned.putAll(newer.assigned);
        Map<String, List<String>> allStrays = new TreeMap<>(strays);
        allStrays.putAll(newer.strays);
        return new LabState(newer.options, allAssigned, allStrays, Sets.union(hiddenTests, newer.hiddenTests));
    }
}
