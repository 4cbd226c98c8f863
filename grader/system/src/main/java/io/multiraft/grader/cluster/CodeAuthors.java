// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Author;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.shard.ShardLayers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says whose code a server runs in each layer that stores data: the reference's, or a learner's. */
public final class CodeAuthors {
    private CodeAuthors() {}

    /** A copy of {@code server} whose data directory records {@code code}, and refuses other code. */
    public static ServerDefinition recordedIn(ServerDefinition server, Implementations code) {
        return server.withCode(of(server.identity().kind(), code));
    }

    /** The authors by the labels of the layers, for a server of this {@code kind}. */
    public static Map<String, Author> of(String kind, Implementations code) {
        List<Layer> layers = switch (kind) {
            case RaftOnlyServer.KIND -> List.of(Layer.RAFT);
            case ConfigLayers.KIND -> ProcessLayers.CONFIG_SERVER;
            case ShardLayers.KIND -> List.of(Layer.RAFT, Layer.KV, Layer.SHARD); // its client stores nothing
            default -> ProcessLayers.KV_SERVER;
        };
        return layers.stream().collect(Collectors.toMap(Layer::label, layer -> authorOf(layer, code)));
    }

    /**
     * Refuses transactions whose coordinator would come from other code than the servers' side of the protocol.
     *
     * @throws CannotRunException if the config servers know a group that runs other code of lab 4 than {@code client}
     */
    public static void requireSameTransactions(Destination.Sharded cluster, Implementations client) {
        Author own = authorOf(Layer.SHARD_CLIENT, client);
        try (GroupClient configServers = new GroupClient(cluster.configServers())) {
            for (KnownGroup group : configServers.survey().otherGroups().values()) {
                Author other = group.getCodeOrDefault(Layer.SHARD.label(), own);
                if (other != own) {
                    throw new CannotRunException(
                            Text.format("cluster.txn-of-other-code", describe(other), describe(own), choiceOf(other)));
                }
            }
        }
    }

    private static Author authorOf(Layer layer, Implementations code) {
        return code.isReference(layer) ? Author.REFERENCE : Author.LEARNER;
    }

    /** Says which code has written {@code directory}, and how to choose it; {@code needed} has the layers that differ. */
    public static Text describeMismatch(Path directory, Map<String, Author> needed) {
        List<Layer> layers = Stream.of(Layer.values())
                .filter(layer -> needed.containsKey(layer.label()))
                .toList();
        List<Text> authors = layers.stream()
                .map(layer -> Text.of("cluster.code-of-lab", describe(needed.get(layer.label())), layer.lab()))
                .toList();
        String options = layers.stream()
                .map(layer -> "--" + layer.label() + " " + choiceOf(needed.get(layer.label())))
                .collect(Collectors.joining(" "));
        return Text.of("cluster.written-by-other-code", directory, Text.list(authors), options);
    }

    /** The refusal to run a server or a cluster with the data in {@code directory}. */
    public static CannotRunException refusalToStart(Path directory, Map<String, Author> needed) {
        return new CannotRunException(
                Text.sentences(describeMismatch(directory, needed), Text.of("cluster.or-new-folder"))
                        .shown());
    }

    private static Text describe(Author author) {
        return author == Author.REFERENCE ? Text.of("cluster.reference") : Text.of("cluster.learners-code");
    }

    private static String choiceOf(Author author) {
        return author == Author.REFERENCE ? "reference" : "mine";
    }
}
