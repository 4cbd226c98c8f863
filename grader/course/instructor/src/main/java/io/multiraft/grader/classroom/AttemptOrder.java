// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.submission.Submission;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** Orders attempts by what the platform says; or else by the age of their files; or else as they were first seen. */
final class AttemptOrder {
    private AttemptOrder() {}

    /** The attempts of one student, the oldest first. */
    static List<Attempt> sorted(List<Attempt> asSeen) {
        if (asSeen.size() < 2) {
            return asSeen;
        }
        List<Attempt> all = new ArrayList<>();
        for (Attempt attempt : asSeen) {
            int newer = Iterables.indexOf(all, other -> hasOlderFiles(attempt, other));
            all.add(newer < 0 ? all.size() : newer, attempt);
        }
        sortWhereKnown(all, AttemptOrder::sequence);
        sortWhereKnown(all, Attempt::time);
        return all;
    }

    /** The attempts {@code sorted}, and each of those {@code dated} after the last one that is not later. */
    static List<Attempt> merged(List<Attempt> sorted, List<Attempt> dated) {
        List<Attempt> all = new ArrayList<>(sorted);
        for (Attempt attempt : dated) {
            int later = Iterables.indexOf(
                    all.reversed(),
                    other -> other.time() != null && other.time().compareTo(attempt.time()) <= 0);
            all.add(later < 0 ? 0 : all.size() - later, attempt);
        }
        return all;
    }

    /** Attempts without a key stay in their places. */
    private static <K extends Comparable<K>> void sortWhereKnown(List<Attempt> all, Function<Attempt, K> key) {
        Iterator<Attempt> sorted = all.stream()
                .filter(each -> key.apply(each) != null)
                .sorted(Comparator.comparing(key))
                .toList()
                .iterator();
        all.replaceAll(each -> key.apply(each) == null ? each : sorted.next());
    }

    static boolean hasOlderFiles(Attempt attempt, Attempt other) {
        String file = attempt.file();
        if (file.equals(other.file()) && !Submission.isArchive(file) && attempt.sharesDownloadWith(other)) {
            return false; // a folder that is updated in place looks older if its newest file was deleted
        }
        Long own = attempt.origin().modifiedMillis();
        Long others = other.origin().modifiedMillis();
        return own != null && others != null && others - own >= Origin.MIN_AGE_DIFFERENCE_MILLIS;
    }

    /** Whether the platform says which of the two is newer. */
    static boolean isKnown(Attempt first, Attempt second) {
        return differ(first.time(), second.time()) || differ(sequence(first), sequence(second));
    }

    /** Canvas renames a file when an extension takes its mark "late" away, but keeps its number. */
    static boolean haveSameNumber(Attempt first, Attempt second) {
        return sequence(first) != null && sequence(first).equals(sequence(second));
    }

    /** Whether both are known, and are not the same. */
    static boolean differ(Object first, Object second) {
        return first != null && second != null && !first.equals(second);
    }

    private static BigInteger sequence(Attempt attempt) {
        return attempt.label().sequence();
    }
}
