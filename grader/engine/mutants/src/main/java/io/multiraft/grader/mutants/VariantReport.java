// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import java.util.List;
import java.util.Locale;

/**
 * Results of all evaluated variants. A variant is a different but correct implementation, so every failed test is a
 * false alarm of the grader. Other programs read this report as JSON, so the names of the JSON fields must not change.
 *
 * @param clean number of variants that passed all tests
 * @param total number of all variants
 */
public record VariantReport(List<VariantResult> variants, long clean, long total) {

    /** Creates the report. */
    public static VariantReport of(List<VariantResult> variants) {
        return new VariantReport(
                variants, variants.stream().filter(VariantResult::clean).count(), variants.size());
    }

    /** Whether any variant has {@code status}. */
    public boolean has(Status status) {
        return variants.stream().anyMatch(variant -> variant.status() == status);
    }

    /** Result of a variant. */
    public enum Status {
        /** All tests passed. */
        CLEAN,
        /** At least one test failed, although the variant is correct. */
        FALSE_ALARM,
        /** The patch is invalid. */
        BAD_PATCH;

        @Override
        @JsonValue
        public String toString() {
            // scripts outside the repository know a false alarm as "blamed"
            return this == FALSE_ALARM
                    ? "blamed"
                    : name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A test that a variant did not pass.
     *
     * @param property property that the test considers violated; null if there is none, for example because the
     *     coverage was too low
     * @param seed seed of the failed run; 0 if no single run failed
     */
    public record FalseAlarm(String test, Property property, long seed, String message) {
        static FalseAlarm of(TestCase test, RunOutcome failure, String addition) {
            long seed = failure.lastRun().map(run -> run.input().seed()).orElse(0L);
            return new FalseAlarm(test.name(), failure.property(), seed, failure.message() + addition);
        }
    }

    /**
     * Result of one variant.
     *
     * @param id name of the patch file without its extension
     * @param falseAlarms tests that the variant did not pass
     * @param schedules number of runs
     * @param reason why the patch is invalid; empty if it is valid
     */
    public record VariantResult(
            String id,
            String lab,
            Status status,
            boolean clean,
            @JsonProperty("blames") List<FalseAlarm> falseAlarms,
            long schedules,
            double seconds,
            @JsonIgnore String reason) {}
}
