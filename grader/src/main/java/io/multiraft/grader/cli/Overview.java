// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.progress.StepProgress;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;

/** The help of {@code ./lab} without a command: the most useful commands, grouped by purpose. It fits on one screen. */
final class Overview {
    /** Key of the section of the help message that contains this text. */
    static final String SECTION = "overview";

    private static final String COMMANDS = """
            Build a sharded, replicated key-value store step by step, and have each step graded.

            Students
              ./lab watch                  Run the tests whenever you save a file. Ends when you press q.
              ./lab grade 1A               Run the tests of step 1A once. Instead of 1A: lab1, all or a test.
              ./lab hint                   Get a hint for the last failure. Enter it again for the next hint.
              ./lab show                   Open a diagram of this failure in the browser.
              ./lab replay                 Repeat this failure and print its trace. Also: --debug.
              ./lab todo                   List the methods that you still have to write.
              ./lab progress               Show the points of all steps. ./lab tests lists the tests.
              ./lab submit lab1            Pack your code into the archive that you hand in, and grade it.

            Instructors
              ./lab course new DIR         Create the repository for your students. Also: course check, update.
              ./lab grade all --impl DIR   Grade the repository in DIR. Useful options: --brief, --json FILE.
              ./lab class grade lab1 DIR   Grade all submissions in DIR. Then: class table, feedback.
              ./lab test new 1A NAME       Add a graded test of your own.
              ./lab skeleton DIR           Write the source files that students start with to DIR.
              ./lab mutants lab1           Check that the tests detect known bugs. See also rebase-patches.
              ./lab check DIR              Check recorded client histories for linearizability.

            Running the system
              ./lab cluster up             Start a whole cluster. Ctrl-C stops it.
              ./lab cluster status         Show leaders, terms, logs and buckets.
              ./lab kv put KEY VALUE       Write a key. Also: kv get, kv append, kv delete.
              ./lab config query           Show which group owns which bucket. Also: config join, leave, move.
              ./lab bench mixed            Measure throughput and latency.
              ./lab server kv --help       Start a single server. Also: server config, server shard.
              ./lab live lab2              Inject faults into real server processes and check the results.

            Try ./lab COMMAND --help for an example and all options of a command.
            Read README.md for the documentation.
            """;

    private Overview() {}

    /** The student's current step and the command to enter next, followed by the list of commands. */
    static String text() {
        return new ProgressFile(LabHome.path())
                        .currentStep(new TestCatalogue().all())
                        .map(Overview::describe)
                        .orElse("All steps are complete.\nNext command: ./lab cluster up\n\n")
                + (Skeleton.labs(LabHome.path()).isEmpty() ? withoutInstructors(COMMANDS) : COMMANDS);
    }

    /** Removes the commands for instructors, which do not work in a student's repository. */
    private static String withoutInstructors(String commands) {
        return commands.replaceFirst("(?s)Instructors\n.*?\n\n", "");
    }

    private static String describe(StepProgress step) {
        return "Current step: " + step.step() + ", " + step.title() + " (" + step.score() + " of " + step.max()
                + " points)\nNext command: ./lab watch\n\n";
    }
}
