// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.common.base.Suppliers;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ChosenCluster;
import io.multiraft.grader.cluster.GroupAdmin;
import io.multiraft.grader.cluster.GroupChangeException;
import io.multiraft.grader.cluster.GroupFinder;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.cluster.LocalMembers;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Executes the commands for a group and prints the results. Has the options that all these commands share. */
@Command(sortOptions = false)
final class GroupCommandRunner extends CommandOutput {
    @Option(names = "--group", paramLabel = "GID|config")
    private String group;

    @Mixin
    private DestinationOptions destinationOptions;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = WaitingNotice.DEFAULT_TIMEOUT)
    private int timeoutSeconds;

    private final Supplier<ChosenCluster> cluster = Suppliers.memoize(() -> destinationOptions.choose(timeoutSeconds));

    /** Makes {@code target}, or any other voter, the leader. Returns the exit code, as the other commands do. */
    int transfer(Optional<Address> target) {
        return run(target, admin -> printLine(Text.format("cluster.leader", admin.transfer(target))));
    }

    /** Adds {@code given}, or a server that the local cluster starts. */
    int add(Optional<Address> given) {
        requireAddressOrLocalCluster(given);
        return changeMembers(Optional.empty(), admin -> {
            String name = admin.name();
            Address server = given.or(() -> local().flatMap(members ->
                            members.unfinished(name, admin.members().voters())))
                    .orElseGet(() -> startLocalServer(name, Optional.empty()));
            finder().requireUnused(server, name);
            admin.add(server);
            printLine(Text.format("group.added", server));
        });
    }

    int remove(Address server) {
        return changeMembers(Optional.of(server), admin -> {
            boolean isLocal =
                    local().flatMap(members -> members.groupOf(server)).equals(Optional.of(admin.name()));
            if (!isLocal || admin.members().all().contains(server)) { // a local server may never have become a member
                admin.remove(server);
            }
            recordRemoval(server);
        });
    }

    /** Replaces {@code server} by {@code given}, or by a server that the local cluster starts. */
    int replace(Address server, Optional<Address> given) {
        requireAddressOrLocalCluster(given);
        return changeMembers(Optional.of(server), admin -> {
            Address successor = given.or(() -> local().flatMap(members -> members.successorOf(server)))
                    .orElseGet(() -> {
                        admin.requireMember(server);
                        return startLocalServer(admin.name(), Optional.of(server));
                    });
            finder().requireUnused(successor, admin.name());
            admin.replace(server, successor);
            printLine(Text.format("group.added", successor));
            recordRemoval(server);
        });
    }

    private void requireAddressOrLocalCluster(Optional<Address> given) {
        if (given.isEmpty() && local().isEmpty()) {
            throw new IllegalArgumentException(Text.format("group.address-needed"));
        }
    }

    private Address startLocalServer(String name, Optional<Address> replaced) {
        return local().filter(members -> !members.servers(name).isEmpty())
                .orElseThrow(() -> new IllegalArgumentException(Text.format("group.address-needed")))
                .add(name, replaced);
    }

    private void recordRemoval(Address server) {
        local().ifPresent(members -> members.remove(server));
        printLine(Text.format("group.removed", server));
    }

    private int changeMembers(Optional<Address> member, Consumer<GroupAdmin> change) {
        return run(member, admin -> {
            admin.requireChangeableMembers();
            // a command that was interrupted, or that did not know the folder, has not recorded its removal
            local().ifPresent(members -> admin.formerMembers().forEach(members::remove));
            change.accept(admin);
            printLine(
                    Text.format("group.voters", Addresses.format(admin.members().voters())));
        });
    }

    private int run(Optional<Address> member, Consumer<GroupAdmin> action) {
        List<Address> servers = finder().find(Optional.ofNullable(group), member);
        WaitingNotice.execute(
                () -> cluster.get().identify(servers, /* acceptsAnyKind= */ true, timeoutSeconds),
                timeoutSeconds,
                () -> Optional.of(Text.format("group.reply", Addresses.format(servers))),
                this::printNotice);
        GrpcCalls calls = cluster.get().calls();
        try (GroupAdmin admin = new GroupAdmin(
                servers,
                calls.timeLeft(),
                missing -> printNotice(Text.format("cluster.waiting", timeoutSeconds, missing)),
                calls)) {
            action.accept(admin);
            return ExitCode.OK;
        } catch (GroupChangeException e) {
            printNotice(e.getMessage());
            return ExitCode.FAILURE;
        }
    }

    private GroupFinder finder() {
        return new GroupFinder(cluster.get().listed(), local(), cluster.get().calls());
    }

    private Optional<LocalMembers> local() {
        return cluster.get().local();
    }
}
