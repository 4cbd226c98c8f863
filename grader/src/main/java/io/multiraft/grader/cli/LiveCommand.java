// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs real server processes, injects faults and checks the results. */
@Command(name = "live", mixinStandardHelpOptions = true)
final class LiveCommand {
    @Command(name = "lab2", mixinStandardHelpOptions = true, sortOptions = false)
    int lab2(@Mixin LiveRunner runner) {
        return runner.run(/* isSharded= */ false);
    }

    @Command(name = "lab4", mixinStandardHelpOptions = true, sortOptions = false)
    int lab4(@Mixin LiveRunner runner) {
        return runner.run(/* isSharded= */ true);
    }
}
