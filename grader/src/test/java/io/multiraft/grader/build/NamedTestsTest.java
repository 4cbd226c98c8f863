// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.build;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.multiraft.grader.testing.NamedTests;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamedTestsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "DocumentsTest,MemberTest",
                "Named*#aNameThat*",
                "*Test,!NoSuchTest",
                "io.multiraft.grader.build.NamedTestsTest"
            })
    void theTestsOfAllModulesAreFound(String names) {
        assertThatCode(() -> check(names)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MissingTest", "DocumentsTest,MissingTest", "DocumentsTest#aMissingMethod"})
    void aNameThatMatchesNoTestFailsTheBuild(String names) {
        assertThatCode(() -> check(names)).hasMessageContainingAll("No test matches", "Missing");
    }

    private static void check(String names) throws IOException {
        NamedTests.main(new String[] {System.getProperty("lab.home"), names});
    }
}
