// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import picocli.CommandLine.Command;

/** Starts a cluster or shows its status. */
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        subcommands = {ClusterUpCommand.class, ClusterStatusCommand.class})
public final class ClusterCommand {}
