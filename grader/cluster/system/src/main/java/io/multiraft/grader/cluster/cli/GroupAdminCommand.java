// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.Addresses;
import io.multiraft.node.Address;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Changes the leader or the members of a running group. */
@Command(name = "group", mixinStandardHelpOptions = true)
public final class GroupAdminCommand {
    @Command(name = "transfer", mixinStandardHelpOptions = true, sortOptions = false)
    int transfer(
            @Parameters(arity = "0..1", paramLabel = "SERVER", descriptionKey = "SERVER") String server,
            @Mixin GroupCommandRunner runner) {
        return runner.transfer(optional("SERVER", server));
    }

    @Command(name = "add", mixinStandardHelpOptions = true, sortOptions = false)
    int add(
            @Parameters(arity = "0..1", paramLabel = "NEW", descriptionKey = "NEW") String server,
            @Mixin GroupCommandRunner runner) {
        return runner.add(optional("NEW", server));
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, sortOptions = false)
    int remove(
            @Parameters(paramLabel = "OLD", descriptionKey = "OLD") String server, @Mixin GroupCommandRunner runner) {
        return runner.remove(Addresses.parseOne("OLD", server));
    }

    @Command(name = "replace", mixinStandardHelpOptions = true, sortOptions = false)
    int replace(
            @Parameters(index = "0", paramLabel = "OLD", descriptionKey = "OLD") String server,
            @Parameters(index = "1", arity = "0..1", paramLabel = "NEW", descriptionKey = "NEW") String successor,
            @Mixin GroupCommandRunner runner) {
        return runner.replace(Addresses.parseOne("OLD", server), optional("NEW", successor));
    }

    private static Optional<Address> optional(String label, String text) {
        return Optional.ofNullable(text).map(given -> Addresses.parseOne(label, given));
    }
}
