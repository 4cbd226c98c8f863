// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.Repositories.MINE;
import static io.multiraft.grader.cluster.Repositories.REFERENCE;

import com.google.common.collect.Maps;
import io.multiraft.grader.cluster.CodeRecord.Knowledge;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.LevelDbStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The code that servers run on their data. A layer that has stored something runs the code in its {@link CodeRecord}, and
 * an option may only confirm that code. For all other layers, the options and their defaults decide (ADR 53).
 */
public final class ServerCode {
    private final Path data;
    private final List<Layer> layers;
    private final LayerOptions options;
    private final Consumer<String> notices;
    private final Map<Layer, String> choice = new EnumMap<>(Layer.class);
    private final Map<Layer, Code> running = new EnumMap<>(Layer.class);
    private final Implementations implementations;

    /**
     * Chooses and loads {@code layers}.
     *
     * @param data the directory or the folder that has {@code records}
     * @throws CannotRunException if an option contradicts a record, or if the recorded code cannot be found
     */
    public ServerCode(
            Path data, List<CodeRecord> records, List<Layer> layers, LayerOptions options, Consumer<String> notices) {
        this.data = data;
        this.layers = layers;
        this.options = options;
        this.notices = notices;
        Map<Layer, StoredLayer> stored = storedLayers(records);
        Set<String> defaults = new LinkedHashSet<>();
        for (Layer layer : layers) {
            choose(layer, stored, defaults::add).ifPresent(implementation -> choice.put(layer, implementation));
        }
        requireAdmitted(
                stored.values(), layer -> Optional.ofNullable(choice.get(layer)).map(Repositories::of));
        LayerCompiler compiler = new LayerCompiler(LabHome.path());
        implementations = new Implementations(compiler.compile(new ImplementationChoice(MINE, choice), layers));
        layers.forEach(layer -> running.put(layer, describeCode(layer, compiler)));
        defaults.forEach(notices);
        announce(stored.values());
    }

    /** Like the constructor, for servers with these {@code directories} in {@code data}, which need not exist yet. */
    public static ServerCode forDirectories(
            Path data, List<Path> directories, List<Layer> layers, LayerOptions options, Consumer<String> notices) {
        List<CodeRecord> records = new ArrayList<>();
        try {
            for (Path directory : directories) {
                LevelDbStorage.requireUsable(directory);
            }
            for (Path directory : directories) {
                records.add(CodeRecord.of(directory, notices));
            }
        } catch (DataDirectoryException e) {
            throw new CannotRunException(e.getMessage(), e);
        }
        return new ServerCode(data, records, layers, options, notices);
    }

    private Map<Layer, StoredLayer> storedLayers(List<CodeRecord> records) {
        Map<Layer, StoredLayer> stored = new EnumMap<>(Layer.class);
        layers.forEach(layer -> StoredLayer.in(data, layer, records).ifPresent(found -> stored.put(layer, found)));
        return stored;
    }

    /** The implementation of {@code layer}; empty if only the user can say which code has written its data. */
    private Optional<String> choose(Layer layer, Map<Layer, StoredLayer> stored, Consumer<String> onNotice) {
        if (options.isSpecified(layer)) {
            return Optional.of(byOptions(layer, onNotice));
        } else if (layer == Layer.SHARD_CLIENT && stored.containsKey(Layer.SHARD)) {
            return Optional.ofNullable(choice.get(Layer.SHARD));
        } else if (!stored.containsKey(layer)) {
            return Optional.of(byOptions(layer, onNotice));
        }
        return stored.get(layer)
                .findRepository()
                .map(Repositories::implementationOf)
                .or(() -> Optional.of(byOptions(layer, notice -> {})).filter(stored.get(layer)::canOnlyBeOf));
    }

    /** A Raft counts as unfinished until step 2D. If it is the only layer, the reference must not replace it. */
    private String byOptions(Layer layer, Consumer<String> onNotice) {
        return layers.size() == 1
                ? options.choiceInCourse(layers, onNotice).of(layer)
                : options.runnableChoice(LabStep::isOptional, List.of(layer), onNotice)
                        .of(layer);
    }

    private void requireAdmitted(Collection<StoredLayer> stored, Function<Layer, Optional<String>> repositories) {
        CodeRefusal refusal = new CodeRefusal();
        for (StoredLayer each : stored) {
            boolean isNamed = options.isSpecified(each.layer());
            if (repositories
                    .apply(each.layer())
                    .filter(chosen -> each.admits(chosen, isNamed))
                    .isEmpty()) {
                refusal.add(each);
            } else if (isNamed && each.findRepository().isEmpty()) {
                refusal.keepOption(each.layer(), choice.get(each.layer()));
            }
        }
        refusal.throwIfAny(data);
    }

    private Code describeCode(Layer layer, LayerCompiler compiler) {
        String implementation = choice.get(layer);
        boolean hasClient = layer == Layer.KV || layer == Layer.SHARD;
        return Code.newBuilder()
                .setRepository(Repositories.of(implementation))
                .setVersion(implementations.versionOf(layer))
                .setIsUnfinished(hasClient
                        && !implementation.equals(REFERENCE)
                        && !compiler.unfinishedSteps(ImplementationChoice.all(implementation), layer).stream()
                                .allMatch(LabStep::isOptional))
                .build();
    }

    /** Says which code the records have chosen, and whose sources are not those that have written the data. */
    private void announce(Collection<StoredLayer> stored) {
        List<String> editedLabs = stored.stream()
                .filter(each -> each.hadOtherSourcesThan(codeOf(each.layer())))
                .map(each -> each.layer().lab())
                .toList();
        List<StoredLayer> followed = stored.stream()
                .filter(each -> !options.isSpecified(each.layer()))
                .toList();
        if (!followed.isEmpty()) {
            Text code = describe(Maps.filterKeys(
                    choice, layer -> followed.stream().anyMatch(each -> each.layer() == layer)));
            if (followed.stream().anyMatch(each -> each.writer().known() != Knowledge.REPOSITORY)) {
                notices.accept(Text.format("cluster.assumed-code", data, code));
            } else if (editedLabs.isEmpty()) {
                notices.accept(Text.format("cluster.recorded-code", data, code));
            } else {
                notices.accept(Text.format("cluster.recorded-repositories", data, code));
            }
        }
        if (!editedLabs.isEmpty()) {
            notices.accept(Text.format("cluster.sources-have-changed", Text.list(editedLabs), data));
        }
    }

    /** The code that runs in {@code layer}. */
    public Code codeOf(Layer layer) {
        return running.get(layer);
    }

    public Implementations implementations() {
        return implementations;
    }

    /** Defines a server that runs this code on {@code directory}, and records it there. */
    public ServerDefinition define(Path directory, Function<Implementations, ServerDefinition> definition) {
        CodeRecord record;
        try {
            record = CodeRecord.of(directory, notices);
        } catch (DataDirectoryException e) {
            throw new CannotRunException(e.getMessage(), e);
        }
        // a server may start long after the code was chosen
        requireAdmitted(
                storedLayers(List.of(record)).values(),
                layer -> Optional.of(codeOf(layer).getRepository()));
        Map<String, Code> byLabel = layers.stream().collect(Collectors.toMap(Layer::label, this::codeOf));
        return new CodeRecorder(directory, record, byLabel)
                .define(implementations, code -> new KeyCounter().define(code, definition));
    }

    /** Says whose code runs for each lab. */
    public Text describe() {
        return describe(Maps.filterKeys(choice, layer -> layer != Layer.SHARD_CLIENT));
    }

    static Text describe(Map<Layer, String> implementations) {
        return Text.list(implementations.entrySet().stream()
                .map(each -> Text.of(
                        "cluster.code-of-lab",
                        Repositories.describe(each.getValue()),
                        each.getKey().lab()))
                .toList());
    }
}
