// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepRegionsTest {
    private static final String SOURCE = """
            package a;

            import java.util.List;
            import java.util.Set;

            class A {
                // region 1B
                private final List<String> names = List.of();
                // endregion

                /** Sees {@link Set}. */
                int one() {
                    // region 1A: count
                    return 1;
                    // endregion
                }

                boolean two() {
                    // region 1B (in the skeleton: return true;)
                    return names.isEmpty();
                    // endregion
                }
            }
            """;

    private static String upTo(String step) {
        return SourceCleanup.cleanUp(StepRegions.strip("A.java", SOURCE, each -> each.compareTo(step) > 0));
    }

    @Test
    void keepingAllStepsRemovesOnlyTheMarkers() {
        assertThat(upTo("1D")).isEqualTo(SOURCE.replaceAll(" *// (region.*|endregion)\n", ""));
    }

    @Test
    void omittedBodiesAreReplacedAndOmittedMembersAreRemovedWithTheirImports() {
        assertThat(upTo("1A")).isEqualTo("""
                        package a;

                        import java.util.Set;

                        class A {
                            /** Sees {@link Set}. */
                            int one() {
                                return 1;
                            }

                            boolean two() {
                                // TODO 1B
                                return true;
                            }
                        }
                        """);
    }

    @Test
    void aTodoExceptionAddsItsImport() {
        assertThat(upTo(""))
                .contains("import io.multiraft.node.TodoException;\nimport java.util.Set;\n")
                .contains("        throw new TodoException(\"1A\", \"count\");\n    }")
                .doesNotContain("names");
    }

    @Test
    void aLineOfALaterStepAppearsInThatStep() {
        String source = """
                // region 1A (empty in the skeleton)
                // about 1C
                if (isNew) { // 1C, 1D
                    save();

                    compact(); // 1D
                } else {
                    load();
                }
                // about 1A
                // before 1C: send(a);
                // before 1D: send(b);
                // about 1D
                send(c);
                // endregion
                """;
        assertThat(StepRegions.strip("A.java", source, step -> !step.equals("1A")))
                .containsExactly("// about 1A", "send(a);");
        assertThat(StepRegions.strip("A.java", source, "1D"::equals))
                .startsWith("// about 1C", "if (isNew) { // 1C, 1D", "    save();", "", "} else {")
                .endsWith("// about 1A", "send(b);");
        assertThat(StepRegions.strip("A.java", source, step -> false))
                .contains("    compact(); // 1D")
                .endsWith("// about 1A", "// about 1D", "send(c);");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            // region 1A~// region 1B         | A.java:2: the region of step 1A is still open; regions must not be nested
            ~// endregion                     | A.java:2: this // endregion has no // region
            // region 1A                      | A.java:1: the region of step 1A has no // endregion
            // region A1                      | A.java:1: invalid marker.*
            save(); // 1C                     | A.java:1: a line of step 1C must be in the region of an earlier step
            // region 1D~save(); // 1C        | A.java:2: a line of step 1C.*
            // region 1A~// before 1C save(); | A.java:2: invalid marker.*
            """)
    void aMisplacedOrMisspeltMarkerIsReportedWithItsLine(String lines, String message) {
        assertThatThrownBy(() -> StepRegions.strip("A.java", lines.replace('~', '\n'), step -> true))
                .hasMessageMatching(message);
    }
}
