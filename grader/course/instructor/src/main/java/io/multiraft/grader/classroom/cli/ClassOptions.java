// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.CommandOutput;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** What the commands that evaluate the results of a class have in common. */
class ClassOptions extends CommandOutput {
    @Option(names = "--results", paramLabel = "DIR", defaultValue = LabHome.CLASS_RESULTS)
    private Path folder;

    /** The folder with the results. */
    ResultFolder results() {
        return new ResultFolder(folder);
    }

    /** Its grades by today's rules. */
    ClassState state() {
        return new ClassState(results(), /* otherRules= */ null, this::printLine, this::printNotice);
    }
}
