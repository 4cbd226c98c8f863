// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.text.Language;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code ./lab mutants --rules} prints the page of the site that lists all rules. */
class RulesPageTest {
    @AfterEach
    void forgetTheLanguage() {
        System.clearProperty(Language.PROPERTY);
    }

    @Test
    void eachRuleHasARowWithItsWordsTestsFindingsAndMutants() {
        LabCommand page = LabCommand.run("mutants", "--rules");
        List<String> rows =
                page.out().lines().filter(line -> line.matches("\\| \\d.*")).toList();

        assertThat(page.exitCode()).isZero();
        assertThat(rows)
                .map(row -> row.split(" ", 3)[1])
                .isEqualTo(LabStep.ALL.stream()
                        .flatMap(step -> step.rules().stream())
                        .toList());
        assertThat(rows)
                .filteredOn(row -> row.startsWith("| 0A.3 (cost): " + new Rule("0A.3").words(Language.ENGLISH)))
                .singleElement()
                .asString()
                .endsWith(
                        "| `aLostGreetingIsSentAgain` | `warm-up.retry-after-reply` | `warm-up-other-timer-cancelled` |");
        assertThat(page.out()).contains("(warm-up.md#0a-warm-up)");
    }

    @Test
    void theChinesePageQuotesTheChineseHandout() {
        assertThat(LabCommand.run("mutants", "--rules", "--lang", "zh").out())
                .startsWith("# 规则")
                .contains(new Rule("3A.3").words(Language.CHINESE));
    }

    /** With only some mutants, the page would claim that the other rules have none. */
    @Test
    void aTargetIsRefused() {
        assertThat(lab("mutants lab3 --rules").expect(2).err()).contains("leave out the targets");
    }
}
