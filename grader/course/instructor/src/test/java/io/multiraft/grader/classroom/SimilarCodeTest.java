// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SimilarCodeTest extends InstructorFixture {
    private static final List<String> OPERATORS = List.of("+", "-", "*", "/", "%", "&", "|", "^", "<<", ">>");

    /** A class of 100 lines, whose operators follow from {@code seed}. */
    private static String source(int seed, String variable) {
        Random random = new Random(seed);
        StringBuilder text =
                new StringBuilder("package io.multiraft.lab3; class A { void run(int " + variable + ") {\n");
        for (int line = 2; line < 100; line++) {
            String operator = OPERATORS.get(random.nextInt(OPERATORS.size()));
            text.append(variable + " = " + variable + " " + operator + " " + line + ";\n");
        }
        return text + "} }";
    }

    @Test
    void aCopyWithOtherNamesComesFirstAndHasItsLines() {
        you.write("in/ada/A.java", source(1, "count"));
        you.write("in/ben/A.java", source(2, "count"));
        you.write("in/chen/A.java", source(1, "renamed"));
        you.put("in/daya", 80);
        you.run("grade lab3 in");

        assertThat(you.run("similar lab3 --top 1")).matches("""
                100%  ada  and  chen
                      (A.java:\\d-\\d{2,3})  =  \\1
                Compared pairs: 3. Median similarity: \\d%.
                Not compared, because there is too little code: daya
                """);
        assertThat(you.run("similar lab3 --top 0")).startsWith("Compared pairs: 3.");
        assertThat(you.run("similar lab3")).contains("ada  and  ben", "ben  and  chen");
    }
}
