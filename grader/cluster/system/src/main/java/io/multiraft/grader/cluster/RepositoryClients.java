// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.client.ClientProvider;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Code;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnLayer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The code of the clients of {@code ./lab kv} and of the client library. Unless the user has chosen other code, that is
 * the servers' code. A server may be anybody's, so only code that this repository has compiled before is used.
 */
public final class RepositoryClients implements ClientProvider {
    private final Path home;
    private final LayerCompiler compiler;
    private final Function<Layer, Optional<String>> chosen;

    /** For the library, in which system properties such as {@code lab.impl} take the place of the options. */
    public RepositoryClients() {
        this(
                Implementations.home(),
                layer -> Optional.ofNullable(
                        System.getProperty(layer.systemProperty(), System.getProperty("lab.impl"))));
    }

    public RepositoryClients(LayerOptions options) {
        this(
                LabHome.path(),
                layer -> Optional.of(layer)
                        .filter(options::isSpecified)
                        .map(any ->
                                options.choiceInCourse(List.of(), notice -> {}).of(layer)));
    }

    private RepositoryClients(Path home, Function<Layer, Optional<String>> chosen) {
        this.home = home;
        this.compiler = new LayerCompiler(home);
        this.chosen = chosen;
    }

    @Override
    public KvClientFactory kvClient(Optional<Code> ofServers) {
        return load(Layer.KV_CLIENT, ofServers).kvClient();
    }

    @Override
    public TxnLayer shardClient(Optional<Code> ofServers) {
        return transactionsOf(load(Layer.SHARD_CLIENT, ofServers));
    }

    /** The transactions of {@code code}. Unless the user has chosen that code, they change to the servers' protocol. */
    public TxnLayer transactionsOf(Implementations code) {
        TxnLayer own = ProcessLayers.transactions(code);
        return chosen.apply(Layer.SHARD_CLIENT).isPresent() ? own : own.orSpeaking(this::findProtocol);
    }

    /** Why a transaction was refused, and what to do. */
    public static Text explain(TxnResult.Unsupported refusal) {
        return switch (refusal.reason()) {
            case TxnClient.NOT_THE_REFERENCE -> Text.of("cluster.txn-needs-reference");
            case TxnClient.OTHER_CODE -> Text.of("cluster.txn-of-other-code");
            case TxnClient.MIXED_CODE -> Text.of("cluster.txn-of-mixed-code");
            default -> Text.of("cluster.txn-unsupported", refusal.reason());
        };
    }

    private Optional<TxnFactory> findProtocol(String version) {
        return compiler.findVersion(Layer.SHARD, version)
                .map(classes -> new Implementations(new CompiledLayers(Map.of(Layer.SHARD, classes))))
                .map(code -> code.factory(TxnFactory.class));
    }

    /** Loads the client {@code layer}, for servers that run {@code ofServers}. */
    public Implementations load(Layer layer, Optional<Code> ofServers) {
        return chosen.apply(layer)
                .map(implementation -> load(layer, ImplementationChoice.all(implementation)))
                .orElseGet(() -> loadByDefault(layer, ofServers));
    }

    /** Like {@link #load}, whatever the user has chosen. The present sources matter only if the servers' code will not do. */
    public Implementations loadByDefault(Layer layer, Optional<Code> ofServers) {
        return ofServers
                .filter(code -> !code.getIsUnfinished())
                .flatMap(code -> compiler.findVersion(layer, code.getVersion()))
                .map(classes -> new Implementations(new CompiledLayers(Map.of(layer, classes))))
                .orElseGet(() -> loadOwnOrReference(layer));
    }

    private Implementations loadOwnOrReference(Layer layer) {
        String own = Course.of(home)
                .withGivenLabs(ImplementationChoice.all(Repositories.MINE))
                .of(layer);
        ImplementationChoice reference = ImplementationChoice.all(Repositories.REFERENCE);
        if (own.equals(Repositories.REFERENCE)) {
            return load(layer, reference);
        }
        try {
            return load(
                    layer,
                    compiler.replaceUnfinishedLayers(
                            ImplementationChoice.all(own), LabStep::isOptional, List.of(layer), notice -> {}));
        } catch (ImplementationException e) {
            if (!compiler.hasReference(layer)) {
                throw e;
            }
            return load(layer, reference); // the learner is in the middle of an edit
        }
    }

    private Implementations load(Layer layer, ImplementationChoice choice) {
        return new Implementations(compiler.compile(choice, List.of(layer)));
    }
}
