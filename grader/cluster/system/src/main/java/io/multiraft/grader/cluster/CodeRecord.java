// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.ImmutableSortedMap;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Author;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.IdentityRecord;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.raft.StateMachine;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The file {@code CODE} of a data directory. The code of a layer chooses the format of what it stores, so other code could
 * take all keys for missing. This is a file beside the storage, because the code must be chosen before that is opened.
 *
 * @param layers the writer of each layer that has stored something, by its {@link Layer#label}
 */
public record CodeRecord(Map<String, Writer> layers) {
    private static final String FILE_NAME = "CODE";
    private static final CodeRecord EMPTY = new CodeRecord(Map.of());

    /** What is known for certain about a writer. */
    enum Knowledge {
        REPOSITORY,
        /** Release 2.0.0 has recorded only that it was not the reference. */
        SOME_LEARNER,
        /** Earlier releases have recorded nothing. */
        NOTHING
    }

    /**
     * The {@link Code} that has last run on the data of a layer.
     *
     * @param repository empty if no code has run on it since an earlier release
     * @param firstVersion the version that has first run on it; null up to release 3.0.0
     * @param containsData whether the directory was inside that repository, and thus moves with it; null up to release 3.0.0
     */
    record Writer(String repository, String version, Knowledge known, String firstVersion, Boolean containsData) {
        static Writer ofEarlierRelease(String repository, Knowledge known) {
            return new Writer(repository, /* version= */ repository, known, null, null);
        }

        /** Whether sources with another version than that of {@code code} have run on the data. */
        boolean hadOtherSourcesThan(Code code) {
            return !version.isEmpty() && !(version.equals(code.getVersion()) && version.equals(firstOr(version)));
        }

        private String firstOr(String next) {
            return Objects.requireNonNullElse(firstVersion, version.isEmpty() ? next : version);
        }
    }

    public CodeRecord {
        layers = ImmutableSortedMap.copyOf(layers);
    }

    /** Reads the record of a server that does not run. The directory of an earlier release gets its file now. */
    static CodeRecord of(Path directory, Consumer<String> notices) throws DataDirectoryException {
        Optional<NodeIdentity> owner = LevelDbStorage.ownerOf(directory);
        if (owner.isEmpty() || Files.exists(directory.resolve(FILE_NAME))) {
            return read(directory).orElse(EMPTY);
        }
        try (LevelDbStorage storage =
                LevelDbStorage.open(directory, owner.get(), notice -> notices.accept(owner.get() + ": " + notice))) {
            CodeRecord derived = of(directory, owner.get(), storage);
            derived.write(directory);
            return derived;
        }
    }

    /** The record of {@code directory}, whose {@code storage} is open. */
    public static CodeRecord of(Path directory, NodeIdentity owner, LevelDbStorage storage) {
        return read(directory).orElseGet(() -> {
            Identity identity = IdentityRecord.readOrCreate(storage);
            Set<String> keyspaces = storage.keyspacesOfNode();
            return new CodeRecord(ProcessLayers.storing(owner.kind()).stream()
                    .filter(layer ->
                            layer == Layer.RAFT ? !keyspaces.isEmpty() : keyspaces.contains(StateMachine.KEYSPACE))
                    .map(Layer::label)
                    .collect(Collectors.toMap(label -> label, label -> writerIn(identity, label))));
        });
    }

    private static Writer writerIn(Identity identity, String label) {
        return switch (identity.getCodeOrDefault(label, Author.UNKNOWN_AUTHOR)) {
            case REFERENCE -> Writer.ofEarlierRelease(Repositories.REFERENCE, Knowledge.REPOSITORY);
            case LEARNER -> Writer.ofEarlierRelease("", Knowledge.SOME_LEARNER);
            default -> Writer.ofEarlierRelease("", Knowledge.NOTHING);
        };
    }

    private static Optional<CodeRecord> read(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        try {
            return Files.exists(file) ? Optional.of(Json.read(file, CodeRecord.class)) : Optional.empty();
        } catch (UncheckedIOException e) {
            throw new CannotRunException(Text.format("cluster.damaged-code-record", file), e);
        }
    }

    /** A copy in which {@code code} has run on the data of the layer {@code label}. An assumption stays one. */
    CodeRecord with(String label, Code code, boolean containsData) {
        Writer before = layers.getOrDefault(label, new Writer("", "", Knowledge.REPOSITORY, null, null));
        Map<String, Writer> changed = new HashMap<>(layers);
        changed.put(
                label,
                new Writer(
                        code.getRepository(),
                        code.getVersion(),
                        before.known(),
                        before.firstOr(code.getVersion()),
                        containsData));
        return new CodeRecord(changed);
    }

    void write(Path directory) {
        Json.writeDurably(directory.resolve(FILE_NAME), this);
    }
}
