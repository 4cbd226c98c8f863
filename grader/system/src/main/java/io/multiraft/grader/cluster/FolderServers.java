// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.DescribeRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.kv.KvLayers;
import io.multiraft.node.Address;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out whether the servers at the addresses in a cluster's folder are those of that folder. While they are stopped,
 * any other cluster may have their ports. A server is recognized by its data directory, and not by the id of its cluster,
 * because a copy of the folder has the same ids.
 */
public final class FolderServers {
    private final Path folder;
    private final ClusterFile file;

    /** Reads the addresses in {@code folder}, which must have a cluster. */
    public FolderServers(Path folder) {
        this.folder = folder;
        this.file = new LocalMembers(folder).read();
    }

    /**
     * Waits until one of the config servers, or of the servers of the single group, replies. Returns a destination whose
     * clients reach only that cluster, even if another one takes its ports later.
     *
     * @throws CannotRunException if only other servers reply
     * @throws IncompleteException if none replies in time
     */
    public Destination await(Duration timeout) {
        return file.destination(folder, awaitGroup(firstGroup(), timeout));
    }

    /** Like {@link #await}, for any group of the folder. Returns the ids of its directories. */
    public Set<String> awaitGroup(String group, Duration timeout) {
        Set<String> ids = new HashSet<>();
        try (UnaryCalls calls = new GrpcCalls()) {
            if (!calls.repeatUntil(() -> ids.addAll(identify(calls, group)), timeout)) {
                throw new IncompleteException(
                        Text.format("cluster.folder-does-not-reply", timeout.toSeconds(), folder));
            }
        }
        return Set.copyOf(ids);
    }

    /** Like {@link #await}, but returns at once if no server replies. */
    public void requireNoOtherCluster() {
        try (UnaryCalls calls = new GrpcCalls()) {
            identify(calls, firstGroup());
        }
    }

    private String firstGroup() {
        return file.isSharded() ? ConfigLayers.KIND : KvLayers.KIND;
    }

    /**
     * The ids of the directories of a majority of the group; none unless an own server has named them. Each other server
     * of the cluster knows one of these. A server that hangs causes no delay if another one replies.
     */
    private List<String> identify(UnaryCalls calls, String group) {
        Map<Address, Path> directories = new LinkedHashMap<>();
        file.servers(folder, group)
                .forEach((id, server) -> directories.put(server, folder.resolve(ClusterFile.directoryName(group, id))));
        Map<Address, GroupView> views = ask(calls, directories);
        List<GroupView> own = views.keySet().stream()
                .filter(server -> runsOn(views.get(server), directories.get(server)))
                .map(views::get)
                .toList();
        if (own.isEmpty() && !views.isEmpty()) {
            Address other = views.keySet().iterator().next();
            throw new CannotRunException(Text.format(
                    "cluster.other-cluster-at-address",
                    folder,
                    other,
                    directoryOf(views.get(other)).map(Path::toString).orElse("?")));
        }
        return own.stream()
                .filter(FolderServers::knowsMajority)
                .flatMap(view -> view.getGroup().getDirectoriesList().stream())
                .toList();
    }

    private static Map<Address, GroupView> ask(UnaryCalls calls, Map<Address, Path> directories) {
        Map<Address, GroupView> views = new ConcurrentHashMap<>();
        CompletableFuture<Void> identified = new CompletableFuture<>();
        List<CompletableFuture<Void>> replies = new ArrayList<>();
        directories.forEach((server, directory) -> replies.add(calls.call(
                        server, GroupServiceGrpc.getDescribeMethod(), DescribeRequest.getDefaultInstance())
                .thenAccept(reply -> reply.ifPresent(view -> {
                    views.put(server, view);
                    if (runsOn(view, directory) && knowsMajority(view)) {
                        identified.complete(null);
                    }
                }))));
        CompletableFuture<Void> all = CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new));
        calls.await(CompletableFuture.anyOf(identified, all), UnaryCalls.TIMEOUT);
        return new TreeMap<>(views);
    }

    private static boolean knowsMajority(GroupView view) {
        return 2 * view.getGroup().getDirectoriesCount()
                > view.getGroup().getMembers().getVotersCount();
    }

    private static boolean runsOn(GroupView view, Path directory) {
        Optional<Path> reported = directoryOf(view);
        try {
            return reported.isPresent() && Files.isSameFile(reported.get(), directory);
        } catch (IOException e) {
            return false; // one of them is missing, or belongs to another user
        }
    }

    /** Empty if the server names no directory, or one that this process cannot express. */
    private static Optional<Path> directoryOf(GroupView view) {
        try {
            return Optional.of(Path.of(URI.create(view.getDataDirectory())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
