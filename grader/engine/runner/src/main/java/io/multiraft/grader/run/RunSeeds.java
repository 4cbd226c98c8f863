// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.tests.GradingSession;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;

/** Derives the seed of each run of a grading. */
public interface RunSeeds {

    /** The seed of run {@code number} of the test with this name. */
    long of(String test, long number);

    /** The number from which all seeds can be derived, for the report; 0 if they come from a secret. */
    default long base() {
        return 0;
    }

    /** Whether students cannot know the seeds. */
    default boolean isSecret() {
        return true;
    }

    /** The seeds of several runs, from {@code first} (inclusive) to {@code end} (exclusive). */
    default List<Long> of(TestMethod test, long first, long end) {
        return LongStream.range(first, end)
                .mapToObj(number -> of(test.name(), number))
                .toList();
    }

    /**
     * Derives all seeds from a number. A number with more than 48 bits counts as a secret, and the seed of a run does
     * not reveal it. {@code ./lab class grade} uses such a number.
     */
    static RunSeeds from(long base) {
        RunSeeds secret = from(Longs.toByteArray(base));
        return new RunSeeds() {
            @Override
            public long of(String test, long number) {
                return isSecret() ? secret.of(test, number) : GradingSession.seedOf(base, test, number);
            }

            @Override
            public boolean isSecret() {
                return base >>> 48 != 0;
            }

            @Override
            public long base() {
                return base;
            }
        };
    }

    /**
     * Derives all seeds from a secret with HMAC-SHA-256. A seed tells nothing about the others, except that
     * its lowest bits are the number of the run. Each seed has 49 bits,
     * so that it is short enough to type. Its highest bit marks it as {@linkplain SimRandom#FIRST_SECRET_SEED secret}.
     */
    static RunSeeds from(byte[] secret) {
        HashFunction hmac = Hashing.hmacSha256(secret);
        return (test, number) -> {
            HashCode code = hmac.hashString(test + " " + number, StandardCharsets.UTF_8);
            return SimRandom.FIRST_SECRET_SEED
                    + Dimensions.seedOfRun(0, number, Longs.fromByteArray(code.asBytes()) >>> 16);
        };
    }
}
