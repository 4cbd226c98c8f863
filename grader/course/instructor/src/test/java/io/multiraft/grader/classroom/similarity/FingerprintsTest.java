// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Copied code is found although names, comments and layout differ. */
class FingerprintsTest {
    private static final String ORIGINAL = """
            package io.multiraft.lab1;

            final class Quorum {
                /** Counts votes. */
                static boolean isReached(java.util.Map<String, Boolean> votes, int servers) {
                    int granted = 0;
                    for (boolean vote : votes.values()) {
                        if (vote) {
                            granted++;
                        }
                    }
                    return granted * 2 > servers;
                }
            }
            """;
    private static final String COPY = """
            package io.multiraft.lab1;
            import java.util.*;
            final class Majority { static boolean ok(java.util.Map<String, Boolean> v, int n) { int c = 0; // my idea
              for (boolean b : v.values()) { if (b) { c++; } }
              return c * 3 > n; } }
            """;

    private static Set<Long> fingerprints(String source, Set<Long> excluded) {
        Fingerprints fingerprints = new Fingerprints();
        fingerprints.add("Quorum.java", source, excluded);
        return fingerprints.places().keySet();
    }

    @Test
    void aCopyWithOtherNamesHasTheSameFingerprints() {
        assertThat(fingerprints(COPY, Set.of()))
                .isEqualTo(fingerprints(ORIGINAL, Set.of()))
                .isNotEmpty();
    }

    @Test
    void codeOfTheSkeletonDoesNotCount() {
        assertThat(fingerprints(COPY, Fingerprints.allHashes(ORIGINAL))).isEmpty();
    }

    @Test
    void invisibleCharactersAndEscapedQuotesDoNotHideACopy() {
        Set<Long> original = fingerprints(ORIGINAL, Set.of());
        assertThat(fingerprints(COPY.replace("o", "o\\u200b"), Set.of())).isEqualTo(original);
        for (String endOfComment : List.of("\\u005c\\\\u002a/", "\\u\uff10\uff102a/")) {
            assertThat(fingerprints("/* " + endOfComment + " // */ \"\"\"\n" + COPY, Set.of()))
                    .isEqualTo(original);
        }
        assertThat(fingerprints("/* *\\u200b/ \"\"\" */" + COPY, Set.of())).isEqualTo(original);
        assertThat(fingerprints(COPY.replace(" c", " import\udb40\udc01"), Set.of()))
                .isEqualTo(fingerprints(COPY.replace(" c", " other"), Set.of()));
        String textBlock = "class A { String s = \"\"\"\n\\\"\"\" /* \"\"\"; }\n";
        assertThat(fingerprints(textBlock + COPY, Set.of())).containsAnyElementsOf(original);
    }

    @Test
    void unusualLineEndsDoNotHideACopy() {
        assertThat(fingerprints(COPY.replace("\n", "\r"), Set.of()))
                .isEqualTo(fingerprints(COPY.replace("\n", "\\u000a"), Set.of()))
                .isEqualTo(fingerprints(ORIGINAL, Set.of()));
    }
}
