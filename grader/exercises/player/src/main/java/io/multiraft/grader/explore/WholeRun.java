// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.Iterables;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;

/**
 * What a test does if nobody takes it over.
 *
 * @param simulations how many it starts; only the last one can be taken over
 * @param steps for each event of that simulation in which something happens, the first effect
 * @param failure null if the test passes
 */
record WholeRun(int simulations, NavigableMap<Long, Position.Effect> steps, Position.End failure) {
    static final WholeRun UNKNOWN = new WholeRun(0, Collections.emptyNavigableMap(), null);

    Position.Origin around(long event, List<Position.Effect> before) {
        Long lastStep = steps.floorKey(event);
        Long previousStep = lastStep == null ? null : steps.lowerKey(lastStep);
        Position.Effect next = Iterables.getFirst(steps.tailMap(event, false).values(), null);
        return new Position.Origin(failure, before, previousStep == null ? 0 : previousStep, next);
    }
}
