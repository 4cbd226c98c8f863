// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.search.SourceFile.Edit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The order in which a search tries its changes. Their ids place them on a circle, and the seed chooses where the search
 * begins to go around it. A less promising change is tried later. All positions and delays are measured in rounds.
 */
final class Candidates {
    /** The multiples of this fraction are spread evenly between 0 and 1, so nearby seeds begin at distant changes. */
    private static final double GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

    /** So many hexadecimal digits of an id choose one of the {@link #PLACES} on the circle. */
    private static final int ID_DIGITS = 8;

    private static final long PLACES = 1L << (4 * ID_DIGITS);
    private static final double DELAY_IF_USED_IN_CLASS = 0.2;
    private static final double DELAY_OF_THOROUGH_TRIAL = 1;
    private static final double DELAY_IF_OF_OTHER_STEP = 3;

    /** A method whose changes were useless, for example because it only saves time, probably has no good bug. */
    private static final double DELAY_PER_USELESS_CHANGE = 0.2;

    private static final int MAX_USELESS_CHANGES = 3;

    record Candidate(Edit change, double position, BugTrial.Effort effort) {}

    private final List<Candidate> remaining = new ArrayList<>();
    private final Multiset<String> triedMethods = HashMultiset.create();

    /** {@code hasQuickTests} says whether a quick trial would run any test. */
    Candidates(StepCode code, PlantedBug.Request request, boolean hasQuickTests) {
        double start = Math.floorMod(request.seed(), PLACES) * GOLDEN_RATIO;
        for (Edit change : code.changes()) {
            if (request.excluded().contains(change.place())) {
                continue;
            }
            double onCircle = (double) Long.parseLong(change.id().substring(0, ID_DIGITS), 16) / PLACES;
            double position = (onCircle + start) % 1;
            if (!code.isLikelyOfStep(change)) {
                position += DELAY_IF_OF_OTHER_STEP;
            }
            if (request.avoided().contains(change.place())) {
                position += DELAY_IF_USED_IN_CLASS;
            }
            if (hasQuickTests) {
                remaining.add(new Candidate(change, position, BugTrial.Effort.QUICK));
            }
            remaining.add(new Candidate(change, position + DELAY_OF_THOROUGH_TRIAL, BugTrial.Effort.THOROUGH));
        }
    }

    boolean isEmpty() {
        return remaining.isEmpty();
    }

    /** The candidate that {@link #next} returns, unless it is discarded before. */
    Candidate peek() {
        return Collections.min(remaining, Comparator.comparingDouble(this::delayedPosition));
    }

    Candidate next() {
        Candidate next = peek();
        remaining.remove(next);
        triedMethods.add(next.change().method());
        return next;
    }

    private double delayedPosition(Candidate candidate) {
        int useless = Math.min(
                MAX_USELESS_CHANGES, triedMethods.count(candidate.change().method()));
        return candidate.position() + DELAY_PER_USELESS_CHANGE * useless;
    }

    /** {@code change} is not tried again with more tests. */
    void discard(Edit change) {
        remaining.removeIf(candidate -> candidate.change().equals(change));
    }
}
