// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The cluster that the user has chosen for one command. The first reply tells its id, and all later requests name it. No
 * reply is a permission: each server checks each request itself (ADR 53).
 *
 * @param listed the servers that the options or the folder name
 * @param source the option or variable that names them, or their folder
 * @param local present if the user has chosen a folder
 */
public record ChosenCluster(Destination listed, String source, Optional<LocalMembers> local, GrpcCalls calls)
        implements AutoCloseable {

    /** Chooses whichever cluster answers first at the addresses of {@code listed}. */
    public static ChosenCluster at(Destination listed, String source, Duration timeout) {
        return new ChosenCluster(listed, source, Optional.empty(), new GrpcCalls(listed.requiredCluster(), timeout));
    }

    /** Chooses the cluster that runs on the directories in {@code folder}. */
    public static ChosenCluster in(Path folder, Duration timeout) {
        LocalMembers local = new LocalMembers(folder);
        Destination listed = local.destination();
        return new ChosenCluster(
                listed, folder.toString(), Optional.of(local), new GrpcCalls(listed.requiredCluster(), timeout));
    }

    /** The servers of the cluster. After {@link #identify}, its clients reach no other cluster. */
    public Destination destination() {
        return listed.requiring(calls.cluster());
    }

    /**
     * Waits for a reply of {@code servers}; see {@link #tryToIdentify}.
     *
     * @throws IncompleteException if there is none within the time limit
     */
    public GroupView identify(List<Address> servers, boolean acceptsAnyKind, int timeoutSeconds) {
        return calls.poll(() -> tryToIdentify(servers, acceptsAnyKind), Optional::isPresent)
                .orElseThrow(() -> new IncompleteException(Text.sentences(
                                Text.of("cluster.does-not-reply", timeoutSeconds, Addresses.format(servers)),
                                servers.stream()
                                        .flatMap(server -> GroupProblems.ofConnection(server, calls).stream())
                                        .map(Text::verbatim)
                                        .findFirst()
                                        .orElse(Text.of("cluster.start-it")))
                        .shown()));
    }

    /**
     * Asks {@code servers} once who they are. If one knows its cluster, all further calls name that cluster.
     *
     * @throws CannotRunException if only servers of another folder reply
     * @throws IllegalArgumentException if most of them are of another kind than {@link #listed}, and no right one replies
     */
    public Optional<GroupView> tryToIdentify(List<Address> servers, boolean acceptsAnyKind) {
        GroupClient client = new GroupClient(servers, calls);
        Collection<GroupView> views = client.describeAll(servers).values();
        Optional<GroupView> meant = client.mostLikelyMeant(views.stream()
                .filter(view -> KnownGroups.isComplete(view.getGroup()))
                .filter(view -> acceptsAnyKind || describeWrongKind(view).isEmpty()));
        if (meant.isPresent()) {
            calls.requireClusterOf(meant.get().getGroup());
        } else if (views.isEmpty()) {
            servers.forEach(this::requireNoRefusal);
        } else if (!acceptsAnyKind) {
            // a minority proves nothing, because it may have taken the addresses of former members
            List<String> wrong = views.stream()
                    .flatMap(view -> describeWrongKind(view).stream())
                    .toList();
            if (2 * wrong.size() > servers.size()) {
                throw new IllegalArgumentException(wrong.get(0));
            }
        }
        return meant;
    }

    private void requireNoRefusal(Address server) {
        calls.failureOf(server).flatMap(RequiredCluster::refusingDirectory).ifPresent(directory -> {
            throw new CannotRunException(Text.format("cluster.other-cluster-at-address", source, server, directory));
        });
    }

    /** Servers of another kind would never answer the requests of the command. */
    private Optional<String> describeWrongKind(GroupView view) {
        boolean needsConfigServers = listed.isSharded();
        if (view.getOwnsBuckets()) {
            return Optional.of(
                    needsConfigServers
                            ? Text.format("cluster.names-no-config-servers", source)
                            : Text.format("cluster.names-shard-servers", source));
        } else if (view.getName().equals(ConfigLayers.KIND) == needsConfigServers) {
            return Optional.empty();
        }
        return Optional.of(
                needsConfigServers
                        ? Text.format("cluster.names-single-group", source)
                        : Text.format("cluster.names-config-servers", source));
    }

    @Override
    public void close() {
        calls.close();
    }
}
