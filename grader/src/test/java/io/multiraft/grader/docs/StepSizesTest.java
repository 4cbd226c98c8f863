// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.GraderSources.HOME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.plan.CoursePlan;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    void aStepStatesItsSize(LabStep step, Language language) throws IOException {
        String[] link = Text.page(step.handout()).in(language).split("#", 2);
        Path handout = HOME.resolve(link[0]);
        String anchor = link[1];
        String size = paragraph(LINES.get(step), language);
        if ("update".equals(System.getProperty("handouts"))) {
            String section = textOf(handout, anchor);
            String updated = SIZE.matcher(section).replaceAll("").replaceFirst("\n+", "\n\n" + size);
            Files.writeString(handout, Files.readString(handout).replace(section, updated));
        }
        assertThat(textOf(handout, anchor))
                .as("to update %s, run StepSizesTest with -Dhandouts=update", handout)
                .contains(size);
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "README.zh-CN.md"})
    void theReadmeStatesTheSizeOfAllRequiredSteps(String readme) throws IOException {
        long lines = 0;
        for (LabStep step : LabStep.ALL) {
            if (!step.optional()) {
                lines += LINES.get(step);
            }
        }
        Matcher stated = TOTAL.matcher(Files.readString(HOME.resolve(readme)));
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

    private static String textOf(Path handout, String anchor) throws IOException {
        for (Section section : Section.allOf(Files.readString(handout))) {
            if (section.anchor().equals(anchor)) {
                return section.text();
            }
        }
        throw new AssertionError(handout + " has no section " + anchor);
    }
}
