// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Maps;
import io.multiraft.grader.cluster.CodeRecord.Knowledge;
import io.multiraft.grader.cluster.CodeRecord.Writer;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.LevelDbStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The code that servers run on their data. A layer that has stored something runs the code in its {@link CodeRecord}, and
 * an option may only confirm that code. For all other layers, the options and their defaults decide (ADR 53).
 */
public final class ServerCode {
    static final String REFERENCE = "reference";
    private static final String MINE = "mine";

    private final Path data;
    private final LayerOptions options;
    private final Consumer<String> notices;
    private final Map<Layer, String> choice = new EnumMap<>(Layer.class);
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
        this.options = options;
        this.notices = notices;
        Map<Layer, Writer> followed = new EnumMap<>(Layer.class);
        Set<String> defaults = new LinkedHashSet<>();
        for (Layer layer : layers) {
            Optional<Writer> writer = writersOf(layer, records).findFirst().filter(any -> !options.isSpecified(layer));
            writer.ifPresent(found -> followed.put(layer, found));
            if (layer == Layer.SHARD_CLIENT && followed.containsKey(Layer.SHARD) && !options.isSpecified(layer)) {
                choice.put(layer, choice.get(Layer.SHARD));
            } else if (writer.isPresent()) {
                choice.put(layer, follow(layer, writer.get(), () -> byOptions(layer, layers, notice -> {})));
            } else {
                choice.put(layer, byOptions(layer, layers, defaults::add));
            }
        }
        implementations = new Implementations(
                new LayerCompiler(LabHome.path()).compile(new ImplementationChoice(MINE, choice), layers));
        requireAdmitted(records);
        defaults.forEach(notices);
        if (!followed.isEmpty()) {
            boolean isKnown = followed.values().stream().allMatch(writer -> writer.known() == Knowledge.REPOSITORY);
            Text code = describe(Maps.filterKeys(choice, followed::containsKey));
            notices.accept(
                    isKnown
                            ? Text.format("cluster.recorded-code", data, code)
                            : Text.format("cluster.assumed-code", data, code));
        }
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

    /** The best known ones come first. */
    private static Stream<Writer> writersOf(Layer layer, List<CodeRecord> records) {
        return records.stream()
                .map(record -> record.layers().get(layer.label()))
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(Writer::known));
    }

    /** A Raft counts as unfinished until step 2D. If it is the only layer, the reference must not replace it. */
    private String byOptions(Layer layer, List<Layer> layers, Consumer<String> onNotice) {
        return layers.size() == 1
                ? options.choiceInCourse(layers, onNotice).of(layer)
                : options.runnableChoice(LabStep::isOptional, List.of(layer), onNotice)
                        .of(layer);
    }

    private String follow(Layer layer, Writer writer, Supplier<String> byDefault) {
        if (writer.repository().isEmpty()) {
            // Without a record, only the reference can have written it, unless this repository has other code.
            String usual = byDefault.get();
            if (usual.equals(REFERENCE) != (writer.known() == Knowledge.NOTHING)) {
                throw new CannotRunException(
                        Text.format("cluster.unknown-code", data, layer.lab(), "--" + layer.label()));
            }
            return usual;
        }
        boolean isMine = versionIn(repositoryOf(MINE), layer).equals(Optional.of(writer.version()));
        boolean isGone = versionIn(writer.repository(), layer).isEmpty();
        // this repository has been moved, or has been copied together with its data
        if (isMine && (isGone || data.toAbsolutePath().normalize().startsWith(LabHome.path()))) {
            return MINE;
        } else if (isGone) {
            throw codeIsGone(layer, writer);
        }
        return optionFor(writer);
    }

    private void requireAdmitted(List<CodeRecord> records) {
        Map<Layer, String> needed = new EnumMap<>(Layer.class);
        for (Layer layer : choice.keySet()) {
            writersOf(layer, records)
                    .filter(writer -> !writer.admits(codeOf(layer)))
                    .forEach(writer -> {
                        if (writer.known() != Knowledge.REPOSITORY
                                || versionIn(writer.repository(), layer).isPresent()) {
                            needed.put(layer, optionFor(writer));
                        } else if (choice.get(layer).equals(REFERENCE)
                                || !options.choice().overrides().containsKey(layer)) {
                            throw codeIsGone(layer, writer); // otherwise, the option of the layer names its new folder
                        }
                    });
        }
        if (!needed.isEmpty()) {
            String right = needed.entrySet().stream()
                    .map(each -> "--" + each.getKey().label() + " " + each.getValue())
                    .collect(Collectors.joining(" "));
            throw new CannotRunException(Text.format("cluster.written-by-other-code", data, describe(needed), right));
        }
    }

    private CannotRunException codeIsGone(Layer layer, Writer writer) {
        return new CannotRunException(
                Text.format("cluster.code-is-gone", data, writer.repository(), layer.lab(), "--" + layer.label()));
    }

    private static String optionFor(Writer writer) {
        return writer.repository().isEmpty() || writer.repository().equals(repositoryOf(MINE))
                ? MINE
                : writer.repository();
    }

    private static String repositoryOf(String implementation) {
        return implementation.equals(REFERENCE)
                ? REFERENCE
                : FileAccess.unchecked(
                                (implementation.equals(MINE) ? LabHome.path() : Path.of(implementation))::toRealPath)
                        .toString();
    }

    /** The version of {@code layer} that {@code repository} has now; empty if it has no sources of it. */
    static Optional<String> versionIn(String repository, Layer layer) {
        return repository.equals(REFERENCE)
                ? Optional.of(REFERENCE)
                : Optional.of(SourceTree.ofStudent(Path.of(repository), layer))
                        .filter(tree -> !tree.files().isEmpty())
                        .map(SourceTree::hash);
    }

    /** The code that runs in {@code layer}. */
    public Code codeOf(Layer layer) {
        return Code.newBuilder()
                .setRepository(repositoryOf(choice.get(layer)))
                .setVersion(implementations.versionOf(layer))
                .build();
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
        requireAdmitted(List.of(record)); // a server may start long after the code was chosen
        Map<String, Code> running = choice.keySet().stream().collect(Collectors.toMap(Layer::label, this::codeOf));
        return new CodeRecorder(directory, record, running).define(implementations, definition);
    }

    /** Says whose code runs for each lab. */
    public Text describe() {
        return describe(Maps.filterKeys(choice, layer -> layer != Layer.SHARD_CLIENT));
    }

    private static Text describe(Map<Layer, String> implementations) {
        return Text.list(implementations.entrySet().stream()
                .map(each -> Text.of(
                        "cluster.code-of-lab",
                        describe(each.getValue()),
                        each.getKey().lab()))
                .toList());
    }

    private static Text describe(String implementation) {
        return switch (implementation) {
            case REFERENCE -> Text.of("cluster.reference");
            case MINE -> Text.of("cluster.your-code");
            default -> Text.of("cluster.code-in-folder", implementation);
        };
    }
}
