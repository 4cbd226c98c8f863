// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** A command of {@code ./lab} that returns an exit code. Its help lists the options in the order of their fields. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class Subcommand extends CommandOutput implements Callable<Integer> {}
