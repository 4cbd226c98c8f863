// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.cluster.cli.ClusterStatusCommand;
import picocli.CommandLine.Command;

/** Starts a cluster or shows its status. */
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        subcommands = {ClusterUpCommand.class, ClusterStatusCommand.class})
final class ClusterCommand {}
