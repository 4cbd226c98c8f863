// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.check.Property;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Results of all evaluated mutants. Other programs read this report as JSON, so the names of the record components must
 * not change.
 *
 * @param killed number of mutants that violated an expected property
 * @param total number of all mutants
 */
public record MutantReport(List<MutantResult> mutants, long killed, long total) {

    /** Creates the report. */
    public static MutantReport of(List<MutantResult> mutants) {
        return new MutantReport(
                mutants, mutants.stream().filter(MutantResult::killed).count(), mutants.size());
    }

    /** Whether any mutant has {@code status}. */
    public boolean has(Status status) {
        return mutants.stream().anyMatch(mutant -> mutant.status() == status);
    }

    /** Result of a mutant. */
    public enum Status {
        /** A test found a violation of an expected property. */
        KILLED,
        /** All tests passed. */
        SURVIVED,
        /** Tests failed, but none found a violation of an expected property. */
        WRONG_PROPERTY,
        /** The patch is invalid. */
        BAD_PATCH;

        @Override
        @JsonValue
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** A test that a mutant failed, and the property that it violated. */
    public record Failure(String test, Property property) {}

    /**
     * Result of one mutant.
     *
     * @param id name of the patch file without its extension
     * @param expected properties whose violation kills the mutant
     * @param property property that killed the mutant, or else the first one that was violated; null if none was
     * @param tests names of the tests that failed
     * @param schedules number of runs
     * @param failures failures of the tests in {@code tests}, without repetitions
     * @param reason why the patch is invalid; empty if it is valid
     */
    public record MutantResult(
            String id,
            String lab,
            Status status,
            boolean killed,
            Set<Property> expected,
            Property property,
            List<String> tests,
            long schedules,
            double seconds,
            @JsonIgnore List<Failure> failures,
            @JsonIgnore String reason) {}
}
