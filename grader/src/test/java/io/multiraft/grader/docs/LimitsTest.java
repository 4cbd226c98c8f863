// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.text.Language.CHINESE;
import static io.multiraft.grader.text.Language.ENGLISH;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Language;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The limits that the tests apply are those that the handouts state. */
class LimitsTest {
    private static final List<Limit> LIMITS = new ArrayList<>();

    /** A number that is not part of the id of a rule or a step. */
    private static final Pattern NUMBER = Pattern.compile("(?<![\\w.])\\d[\\d,]*(?![\\dA-Z])");

    @BeforeAll
    static void findTheLimitsOfTheCode() throws ReflectiveOperationException {
        for (Path file : GraderSources.files("java/.*\\.java")) {
            if (TextFile.read(file).contains(" = new Limit(")) {
                String name =
                        file.toString().replaceAll("[/\\\\]", ".").replaceAll(".*\\.src\\.main\\.java\\.|\\.java$", "");
                for (Field field : Class.forName(name).getDeclaredFields()) {
                    if (field.getType() == Limit.class && field.trySetAccessible()) {
                        LIMITS.add((Limit) field.get(null));
                    }
                }
            }
        }
    }

    private static boolean states(String text, String amount) {
        return Pattern.compile("(?<![\\w.,])" + Pattern.quote(amount) + "(?![A-Za-z\\d]|[.,]\\d)")
                .matcher(text)
                .find();
    }

    private static String textOf(Limit limit, Language language) {
        Rule rule = new Rule(limit.rule());
        return rule.words(language) + " " + rule.limits(language) + " " + rule.table(language);
    }

    @Test
    void eachLimitOfTheCodeStandsWithItsRuleInBothLanguages() {
        assertThat(LIMITS).isNotEmpty().allSatisfy(limit -> {
            assertThat(textOf(limit, ENGLISH)).matches(text -> states(text, limit.stated()), limit.toString());
            String number = limit.stated().split(" ", 2)[0].replace(",", "");
            assertThat(textOf(limit, CHINESE).replaceAll("(?<=\\d),(?=\\d)", ""))
                    .matches(text -> states(text, number), limit.toString());
        });
    }

    @Test
    void theCodeHasANumberOfEachLimitThatAHandoutStates() {
        assertThat(RulesTest.RULES.stream()
                        .flatMap(rule -> rule.limits(ENGLISH).stream())
                        .distinct()
                        .filter(text -> NUMBER.matcher(text).find())
                        .filter(text -> LIMITS.stream()
                                .noneMatch(limit ->
                                        new Rule(limit.rule()).limits(ENGLISH).contains(text)
                                                && states(text, limit.stated()))))
                .as("give the check of each of these a constant of the class Limit")
                .isEmpty();
    }

    @Test
    void anotherNumberOrUnitIsNotTheSameLimit() {
        assertThat(states("at most 220 queries in 5 s.", "220")).isTrue();
        assertThat(List.of("22", "20", "5 ms", "4,220"))
                .noneMatch(amount -> states("at most 220 queries in 5 s.", amount));
        assertThat(states("at most 4,000 bytes", "4")).isFalse();
    }
}
