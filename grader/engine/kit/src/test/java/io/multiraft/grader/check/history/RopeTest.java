// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;
import net.jqwik.api.statistics.Statistics;

class RopeTest {

    private static Rope rope(List<String> parts) {
        Rope rope = Rope.of("");
        for (String part : parts) {
            rope = rope.concat(part);
        }
        return rope;
    }

    @Property(tries = 5_000, seed = "20261128")
    void behavesLikeTheConcatenatedString(
            @ForAll @Size(max = 4) List<@CharRange(from = 'a', to = 'b') @StringLength(max = 2) String> one,
            @ForAll @Size(max = 4) List<@CharRange(from = 'a', to = 'b') @StringLength(max = 2) String> other) {
        boolean equal = String.join("", one).equals(String.join("", other));
        assertThat(rope(one)).hasToString(String.join("", one)).hasSameHashCodeAs(String.join("", one));
        assertThat(rope(one).equals(rope(other))).isEqualTo(equal);
        assertThat(rope(one).contentEquals(String.join("", other))).isEqualTo(equal);
        assertThat(rope(one).concat("b").equals(rope(one).concat("b"))).isTrue();
        Statistics.label("equal")
                .collect(equal)
                .coverage(checker -> checker.check(true).percentage(share -> share > 3));
    }

    @Example
    void ropesWithEqualHashCodesMayDiffer() {
        assertThat("Aa".hashCode()).isEqualTo("BB".hashCode());
        assertThat(Rope.of("x").concat("Aa")).isNotEqualTo(Rope.of("x").concat("BB"));
        assertThat(Rope.of("Aa").contentEquals("BB")).isFalse();
    }
}
