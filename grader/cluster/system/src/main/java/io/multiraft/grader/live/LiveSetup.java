// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.load.ImplementationChoice;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The parameters of a run.
 *
 * @param runsFolder parent folder for the files of the run
 * @param seed seed of the faults, the configuration changes and the commands of the clients
 * @param seconds approximate length of the fault schedule
 * @param megabytes size of the {@link BulkData}; 0 for a run without it
 * @param labCommand command line that starts {@code lab}, without its arguments
 * @param serverOptions further arguments for each server
 * @param layerChoice the implementations that the servers run
 * @param layerLabels the implementation of each layer, clients included, for the report
 */
public record LiveSetup(
        Path runsFolder,
        long seed,
        int seconds,
        int megabytes,
        List<String> labCommand,
        List<String> serverOptions,
        ImplementationChoice layerChoice,
        Map<String, String> layerLabels) {}
