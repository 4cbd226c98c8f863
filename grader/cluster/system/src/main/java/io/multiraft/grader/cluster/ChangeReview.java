// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Join;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/** All checks before and after a change of the configuration, which the command line and the cluster page share. */
public record ChangeReview(List<Address> configServers, GrpcCalls calls, LocalMembers local) {
    /** The line that refuses {@code change}, if it must not be made; see {@link ReceiverCheck#findObstacle}. */
    public Optional<Text> findRefusal(
            Config latest, ConfigCommand change, Duration patience, boolean allowsUnreachable) {
        return findWrongAddress(change.getJoin())
                .or(() -> new ReceiverCheck(configServers, calls, local)
                        .findObstacle(latest, change, patience, allowsUnreachable))
                .map(obstacle -> Text.of("cluster.change-refused-early", obstacle));
    }

    private Optional<Text> findWrongAddress(Join join) {
        return join.getGroupsList().stream()
                .flatMap(group -> ChangeCheck.findWrongAddress(
                        group.getGid(),
                        ConfigEncoding.decodeAddresses(group),
                        CurrentMembers.knownTo(configServers, calls),
                        calls)
                        .stream())
                .findFirst()
                .map(Text::verbatim);
    }

    /** The warnings about the change that has created {@code version}. {@code history} returns a configuration. */
    public List<Text> warnings(LongFunction<Config> history, long version) {
        List<Text> warnings = new ArrayList<>();
        try {
            CurrentMembers members = CurrentMembers.knownTo(configServers, calls);
            ChangeCheck.warnings(members.in(history.apply(version - 1)), members.in(history.apply(version)), calls)
                    .forEach(warning -> warnings.add(Text.verbatim(warning)));
            warnings.addAll(new BlockedBuckets(configServers, calls).warnings(history, version));
        } catch (IncompleteException e) {
            warnings.add(Text.verbatim(e.getMessage())); // the change itself has succeeded
        }
        return warnings;
    }
}
