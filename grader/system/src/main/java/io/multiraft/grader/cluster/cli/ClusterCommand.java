// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import picocli.CommandLine.Command;

/** Starts a cluster or shows its status. */
@Command(
        name = "cluster",
        headerHeading = "Example: ./lab cluster up%n%n",
        description = "Start a cluster on this machine, or show the status of a running cluster.",
        mixinStandardHelpOptions = true,
        subcommands = {ClusterUpCommand.class, ClusterStatusCommand.class})
public final class ClusterCommand {
    /** Text that is appended to the help example of each command that connects to a cluster. */
    public static final String NEEDS_CLUSTER = "%n         (start a cluster first: ./lab cluster up)%n%n";
}
