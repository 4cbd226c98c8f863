// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.GraderSources.HOME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.common.collect.Iterables;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.plan.CoursePlan;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each step of a handout states the size that {@code ./lab course plan} computes. {@code -Dhandouts=update} writes it. */
class StepSizesTest {
    /** The generated paragraph, in either language. */
    static final Pattern SIZE = Pattern.compile("(?m)^\\*\\*(Size\\.|代码量：)\\*\\* .*\n\n");

    private static final Pattern TOTAL = Pattern.compile("([\\d,]+)\\s(lines\\sof\\scode|行代码)");
    private static final Map<LabStep, Long> LINES = new HashMap<>();

    @BeforeAll
    static void countLines() {
        CoursePlan plan = new CoursePlan(HOME);
        for (LabStep step : LabStep.ALL) {
            LINES.put(step, plan.linesOfReference(step));
        }
    }

    @ParameterizedTest
    @MethodSource("io.multiraft.grader.docs.HandoutsTest#steps")
    void aStepStatesItsSize(LabStep step, Language language) {
        String[] link = Text.page(step.handout()).in(language).split("#", 2);
        String page = GraderSources.read(link[0]);
        String section = Iterables.find(
                        Section.allOf(page), each -> each.anchor().equals(link[1]))
                .text();
        String size = paragraph(LINES.get(step), language);
        String updated = SIZE.matcher(section).replaceAll("").replaceFirst("\n+", "\n\n" + size);
        GraderSources.assertIsUpToDate(HOME.resolve(link[0]), page.replace(section, updated));
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "README.zh-CN.md"})
    void theReadmeStatesTheSizeOfAllRequiredSteps(String readme) {
        long lines = LabStep.ALL.stream()
                .filter(step -> !step.optional())
                .mapToLong(LINES::get)
                .sum();
        Matcher stated = TOTAL.matcher(GraderSources.read(readme));
        assertThat(stated.find()).as("%s states a number of lines", readme).isTrue();
        assertThat(Long.parseLong(stated.group(1).replace(",", ""))).isCloseTo(lines, withinPercentage(10));
    }

    private static String paragraph(long lines, Language language) {
        if (language == Language.CHINESE) {
            return "**代码量：** 参考实现在这一步增加 " + lines + " 行，不含注释、import 和空行。\n\n";
        }
        String amount = lines == 1 ? "1 line" : lines + " lines";
        return "**Size.** The reference solution adds " + amount + ", without comments, imports and blank lines.\n\n";
    }
}
