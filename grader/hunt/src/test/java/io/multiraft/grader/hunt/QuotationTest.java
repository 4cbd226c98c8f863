// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What a bug hunt quotes from the handouts. */
class QuotationTest {
    private static final Path HOME = SampleFiles.HOME;

    @Test
    void aRuleComesWithItsTableAndWithoutLaterRules() {
        assertThat(quotation("1A.4").text()).endsWith("[1A.4]");
        assertThat(quotation("2B.7").text()).contains("[2B.7] proposeInternal uses it");
        assertThat(quotation("1B.16").limits()).anyMatch(limit -> limit.contains("1 MiB"));
        assertThat(quotation("2B.1").table()).extracting(row -> row.get(0)).contains("equal", "lower");
        assertThat(List.of("2A.operations", "3B.10", "4A.shard-client", "4B.status"))
                .allMatch(id -> quotation(id).table().size() > 4);
    }

    private static Quotation quotation(String rule) {
        return new Rule(rule).quotation(HOME);
    }

    @Test
    void eachRuleIsQuotedWholeInBothLanguages() throws IOException {
        for (LabStep step : LabStep.ALL) {
            String english = Files.readString(HOME.resolve(step.page()));
            String chinese = Files.readString(HOME.resolve(step.page().replace("docs/", "docs/zh/")));
            for (String rule : step.rules().keySet()) {
                Quotation original = Quotation.of(rule, english);
                Quotation translated = Quotation.of(rule, chinese);
                assertIsWhole(rule, original, english);
                assertIsWhole(rule, translated, chinese);
                assertThat(translated.table()).as(rule).hasSameSizeAs(original.table());
            }
        }
    }

    private static void assertIsWhole(String rule, Quotation quotation, String handout) {
        String text = quotation.text();
        Pattern limit = Pattern.compile("(?m)^\\| [^|]*" + Pattern.quote(rule) + "\\b[^|]*\\|");
        assertThat(quotation.limits()).as(rule).hasSize((int)
                limit.matcher(handout).results().count());
        assertThat(quotation.toString()).as(rule).doesNotContain("**", "`", "<sub>", "](", "---");
        if (quotation.limits().isEmpty()) {
            assertThat(text).as(rule).contains("[" + rule + "]").doesNotStartWith("[" + rule);
        }
        if (text.matches(".*[:：] ?\\[[^ ]*]")
                || (text.contains("table below") && quotation.limits().isEmpty())) {
            assertThat(quotation.table()).as(rule).hasSizeGreaterThan(1);
        }
    }
}
