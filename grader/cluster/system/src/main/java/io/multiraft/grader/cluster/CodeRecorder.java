// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.multiraft.grader.load.ForwardingApplication;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.State;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Keeps the {@link CodeRecord} of a running server. It adds a layer when that layer first stores something. */
final class CodeRecorder {
    private final Path directory;
    private final Map<String, Code> running;
    private final Set<Layer> storing = EnumSet.noneOf(Layer.class);
    private CodeRecord record;
    private NodeContext context;
    private Layer topLayer;

    CodeRecorder(Path directory, CodeRecord record, Map<String, Code> running) {
        this.directory = directory;
        this.record = record;
        this.running = running;
    }

    /** Defines a server whose writes this object watches. */
    ServerDefinition define(Implementations code, Function<Implementations, ServerDefinition> definition) {
        ServerDefinition server = definition.apply(code.wrapping(
                ServiceFactory.class,
                factory -> (raft, members, application, options) ->
                        factory.create(raft, members, watch(application), options)));
        List<Layer> layers = ProcessLayers.storing(server.identity().kind());
        topLayer = layers.getLast();
        return server.withCode(Maps.toMap(Lists.transform(layers, Layer::label), running::get))
                .withNode((nodeContext, services) -> {
                    context = nodeContext;
                    layers.stream()
                            .filter(layer -> record.layers().containsKey(layer.label()))
                            .forEach(storing::add);
                    save();
                    server.node().start(watch(nodeContext), services);
                });
    }

    /** All layers above Raft share a keyspace. The top layer changes it only in a command, or through a snapshot. */
    private <C> Application<C> watch(Application<C> application) {
        return new ForwardingApplication<>(application) {
            @Override
            public ExecutionResult execute(C command, State state) {
                noteWrite(topLayer);
                return super.execute(command, state);
            }
        };
    }

    private NodeContext watch(NodeContext nodeContext) {
        Storage watched = new ForwardingStorage(nodeContext.storage()) {
            @Override
            public void write(Durability durability, WriteBatch batch) {
                super.write(durability, batch);
                batch.operations().forEach(CodeRecorder.this::noteWrite);
            }
        };
        return new ForwardingNodeContext(nodeContext) {
            @Override
            public Storage storage() {
                return watched;
            }
        };
    }

    private void noteWrite(WriteBatch.Operation operation) {
        noteWrite(Layer.RAFT);
        boolean isSnapshot = operation instanceof WriteBatch.Replace replace
                && replace.target().equals(StateMachine.KEYSPACE);
        boolean isState =
                operation instanceof WriteBatch.Put put && put.keyspace().equals(StateMachine.KEYSPACE);
        if (topLayer != Layer.RAFT && (isState || isSnapshot)) {
            noteWrite(Layer.KV);
            noteWrite(isSnapshot ? topLayer : Layer.KV);
        }
    }

    /** The timer fires before the writes are committed, and never if they are discarded because the code has failed. */
    private void noteWrite(Layer layer) {
        if (storing.add(layer)) {
            context.setTimer("host/code", Duration.ZERO, this::save);
        }
    }

    private void save() {
        CodeRecord before = record;
        storing.forEach(layer -> {
            Code code = running.get(layer.label());
            boolean containsData = Repositories.around(directory, layer).equals(Optional.of(code.getRepository()));
            record = record.with(layer.label(), code, containsData);
        });
        if (!record.equals(before) || storing.isEmpty()) {
            record.write(directory);
        }
    }
}
