// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import io.multiraft.grader.classroom.Choice;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * How much code the submissions for a lab share with each other.
 *
 * @param mostSimilar the most similar pair first
 * @param comparedPairs the number of all pairs
 * @param median the median similarity of all pairs; 0 if there are none
 * @param tooShort the submissions that have too little code to be compared
 */
public record SimilarityReport(
        List<SimilarPair> mostSimilar, long comparedPairs, double median, List<String> tooShort) {
    /**
     * Compares the stored code of all submissions.
     *
     * @param labs the labs whose packages are compared
     * @param home root of this repository, which contains the skeleton
     * @param top the number of pairs to describe
     */
    public static SimilarityReport of(Collection<Choice> choices, List<String> labs, Path home, int top) {
        return new Comparison(labs, home).of(choices, top);
    }
}
