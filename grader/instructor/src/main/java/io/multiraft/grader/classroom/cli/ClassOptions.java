// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.run.TestCatalogue;
import java.nio.file.Path;
import java.util.Set;
import picocli.CommandLine.Option;

/** What the commands that evaluate the results of a class have in common. */
class ClassOptions {
    static final String DEFAULT_RESULTS = LabHome.CLASS_RESULTS;

    @Option(names = "--results", paramLabel = "DIR", defaultValue = DEFAULT_RESULTS)
    private Path folder;

    /** The folder with the results. */
    ResultFolder results() {
        return new ResultFolder(folder);
    }

    /** The names of the tests that students must not see, in this grader and in those that have created results. */
    static Set<String> hiddenTests(Semester semester) {
        return Sets.union(new TestCatalogue().hiddenNames(), semester.hiddenTests());
    }
}
