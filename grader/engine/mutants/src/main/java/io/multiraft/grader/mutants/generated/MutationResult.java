// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

/**
 * What the graded tests made of a mutation.
 *
 * @param test the test that has killed it; otherwise empty
 */
public record MutationResult(String id, Outcome outcome, String test) {

    /** Any failure kills a generated mutant, because nothing is known about the property that it violates. */
    public enum Outcome {
        KILLED,
        SURVIVED,
        NOT_COMPILED
    }
}
