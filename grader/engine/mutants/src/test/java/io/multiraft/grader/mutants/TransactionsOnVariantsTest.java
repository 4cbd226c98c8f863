// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The given code of transactions works on every correct design of labs 2 and 4. */
@Tag("release")
class TransactionsOnVariantsTest {
    private static final int RUNS = 4;

    @Test
    void abandonedTransactionsEndOnEachVariant() throws Exception {
        Path home = PatchFixture.home();
        TestCase test = new TestCatalogue()
                .select(List.of("abandonedTransactionsEndWhileBucketsMoveUnderRandomFaults"))
                .get(0);
        List<PatchRepository.Entry> variants = PatchRepository.variants(home).select(List.of("lab2", "lab4"));
        Map<String, String> failures = new TreeMap<>();
        try (PatchRunner runner = new PatchRunner(home, 1, 0, 1)) {
            for (PatchRepository.Entry variant : variants) {
                RunOutcome outcome = runner.run(
                        test, 0, RUNS, runner.compile(variant, PatchFile.read(variant.file(), PatchFile.Kind.VARIANT)));
                if (!outcome.hasPassed() || outcome.totals().coverage().get("commits") == 0) {
                    failures.put(variant.id(), outcome.message());
                }
            }
        }

        assertThat(variants).isNotEmpty();
        assertThat(failures).isEmpty();
    }
}
