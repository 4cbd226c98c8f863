// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.lab4.spec.PairTable;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The moments that the handover of the reference has. */
class HandoverRunTest {
    private static final HandoverFault RESTART =
            new HandoverFault(HandoverFault.Kind.RESTART, HandoverFault.Party.NEW_OWNER, 3);

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void eachMessageAndEachCommandIsFollowedByAMoment(long seed) {
        List<String> moments = IntStream.range(0, run(seed, OptionalInt.empty()).momentCount())
                .mapToObj(
                        moment -> run(seed, OptionalInt.of(moment)).transcript().get(2))
                .map(sentence -> sentence.replaceAll(".*(: |and then )|-\\d| \\d+|\\.", ""))
                .toList();

        assertThat(moments)
                .containsSubsequence(
                        "the config servers have created version",
                        "g2 has received version",
                        "g2 has received the reply NOT_YET to its Pull",
                        "g1 has received version",
                        "g2 has received a chunk",
                        "g1 has received a Pull request",
                        "g2 has received the last chunk",
                        "g1 has received a Delete request",
                        "g2 has received the reply OK to its Delete");
        // adopt, two chunks and confirm; freeze and delete
        assertThat(moments).filteredOn("g2 has applied entry"::equals).hasSizeGreaterThanOrEqualTo(4);
        assertThat(moments).filteredOn("g1 has applied entry"::equals).hasSizeGreaterThanOrEqualTo(2);
        assertThat(moments)
                .filteredOn(moment -> moment.endsWith("stored entry"))
                .hasSizeGreaterThanOrEqualTo(6);
    }

    @Test
    void theSixteenRunsOfATestHaveAllFaults() {
        assertThat(HandoverFault.ALL).hasSize(16).doesNotHaveDuplicates();
    }

    private static HandoverRun run(long seed, OptionalInt moment) {
        HandoverRun run = new HandoverRun(PairTable.REFERENCE, seed, RESTART, moment, /* includesDeletion= */ true);
        run.execute(List.of());
        return run;
    }
}
