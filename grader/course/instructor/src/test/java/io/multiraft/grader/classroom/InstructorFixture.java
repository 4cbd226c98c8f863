// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test an {@link Instructor} in an empty folder. */
abstract class InstructorFixture {
    Instructor you;

    @BeforeEach
    final void createInstructor(@TempDir Path folder) {
        you = new Instructor(folder);
    }
}
