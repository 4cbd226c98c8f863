// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.protobuf.TextFormat;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.CodeRecord;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.export.RecoveredStore.Condition;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.listing.KeyLister;
import io.multiraft.grader.listing.LostValues;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.storage.Damage;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.DirectoryCopy;
import io.multiraft.host.storage.IdentityRecord;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.host.storage.StorageException;
import io.multiraft.kv.KvLayers;
import io.multiraft.node.Address;
import io.multiraft.raft.StateMachine;
import io.multiraft.shard.ShardLayers;
import io.multiraft.storage.Durability;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The keys in the data directory of a stopped server. Works on a temporary copy, so the directory does not change. */
public final class StoppedServer implements KeySource {
    private final Path directory;
    private final TemporaryFolder folder = new TemporaryFolder("lab-export-");
    private final Path copy = folder.path().resolve("copy");
    private final Thread cleanupAtExit = new Thread(folder::close);
    private final List<Damage> damages = new ArrayList<>();
    private Optional<LevelDbStorage> storage = Optional.empty();
    private RecoveredStore store;

    private StoppedServer(Path directory) {
        this.directory = directory;
    }

    /** Whether {@code directory} belongs to a single server, and not to a whole cluster. */
    public static boolean isDirectoryOfServer(Path directory) {
        return Files.exists(directory.resolve("FORMAT"));
    }

    /**
     * Opens a directory.
     *
     * @param code loads the implementation that has written it
     * @param notices receives lines for the user that say what the directory contains
     * @throws CannotRunException if it is in use, belongs to a server without keys, or was written by other code
     */
    public static StoppedServer open(
            Path directory, BiFunction<CodeRecord, List<Layer>, Implementations> code, Consumer<String> notices) {
        StoppedServer server = new StoppedServer(directory);
        Runtime.getRuntime().addShutdownHook(server.cleanupAtExit);
        try {
            server.recover(code, notices);
            return server;
        } catch (StorageException e) {
            server.close();
            throw new IncompleteException(Text.format("export.in-copy", e.getMessage()));
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private void recover(BiFunction<CodeRecord, List<Layer>, Implementations> code, Consumer<String> notices) {
        NodeIdentity owner = createCopy();
        boolean isSharded = owner.kind().equals(ShardLayers.KIND);
        if (!isSharded && !owner.kind().equals(KvLayers.KIND)) {
            throw new CannotRunException(Text.format("export.server-without-keys", directory, owner));
        }
        try {
            storage = Optional.of(DirectoryCopy.open(
                    copy,
                    owner,
                    line -> notices.accept(Text.format("export.in-copy", line)),
                    LostValues.PLACEHOLDER,
                    damage -> report(damage, notices)));
        } catch (DataDirectoryException e) {
            throw new CannotRunException(
                    Text.format(
                            "export.unusable-directory", e.getMessage().replace(copy.toString(), directory.toString())),
                    e);
        }
        OptionalLong gid = isSharded
                ? OptionalLong.of(
                        Long.parseLong(owner.id().substring(0, owner.id().lastIndexOf('-'))))
                : OptionalLong.empty();
        Identity identity = IdentityRecord.readOrCreate(storage.get());
        GroupPosition position = positionOf(identity);
        Implementations loaded = code.apply(
                CodeRecord.of(copy, owner, storage.get()),
                isSharded ? ProcessLayers.SHARD_SERVER : ProcessLayers.KV_SERVER);
        Function<Condition, RecoveredStore> run =
                condition -> new RecoveredStore(storage.get(), position, gid, loaded, condition, notices);
        store = damages.isEmpty() ? run.apply(Condition.INTACT) : recoverDamaged(run);
    }

    /** Raft's log and the stored state overlap, so each can make up for damage of the other. */
    private RecoveredStore recoverDamaged(Function<Condition, RecoveredStore> run) {
        RecoveredStore recovered;
        try {
            recovered = run.apply(Condition.DAMAGED);
        } catch (IncompleteException e) {
            return run.apply(Condition.WITHOUT_LOG);
        }
        // A lost value may be an entry of the log, although Raft has not noticed it.
        if (!recovered.hasWholeLog() || !damages.stream().allMatch(Damage::losesKeys)) {
            return recovered;
        }
        storage.get()
                .write(
                        Durability.RELAXED,
                        WriteBatch.builder().clear(StateMachine.KEYSPACE).build());
        return run.apply(Condition.REBUILT);
    }

    private void report(Damage damage, Consumer<String> notices) {
        damages.add(damage);
        if (!damage.losesKeys()) {
            notices.accept(Text.format("export.damaged-values", damage.problem()));
        } else if (damage.ranges().isEmpty()) {
            notices.accept(Text.format("export.damaged-writes", damage.problem()));
        }
        for (Damage.Span range : damage.ranges()) {
            notices.accept(Text.format(
                    "export.damaged-range",
                    damage.problem(),
                    TextFormat.escapeBytes(range.first()),
                    TextFormat.escapeBytes(range.last())));
        }
    }

    private NodeIdentity createCopy() {
        try {
            return DirectoryCopy.create(directory, copy);
        } catch (DataDirectoryException e) {
            throw new CannotRunException(Text.format("export.unusable-directory", e.getMessage()), e);
        }
    }

    /** Directories before format 6 name no members. These could not change then, so any will do. */
    private static GroupPosition positionOf(Identity identity) {
        return identity.getMembersCount() == 0
                ? GroupPosition.of(
                        1, Stream.of("n1", "n2", "n3").map(Address::new).toList())
                : new GroupPosition(
                        1,
                        new Address(identity.getAddress()),
                        identity.getMembersList().stream().map(Address::new).toList());
    }

    @Override
    public int bucketCount() {
        return store.bucketCount();
    }

    @Override
    public List<String> list(SortedSet<Integer> buckets, KeyLister lister) {
        if (damages.isEmpty()) {
            return store.list(buckets, lister);
        }
        List<String> gaps = new ArrayList<>();
        KeyLister filtered =
                lister.withoutLostValues(key -> gaps.add(Text.format("export.lost-value", JsonLine.formatKey(key))));
        try {
            gaps.addAll(store.list(buckets, filtered));
        } catch (IncompleteException e) {
            gaps.add(e.getMessage()); // the keys so far are worth keeping
        }
        gaps.add(Text.format("export.damaged-directory", directory));
        return gaps;
    }

    @Override
    public void close() {
        storage.ifPresent(LevelDbStorage::close);
        Runtime.getRuntime().removeShutdownHook(cleanupAtExit);
        folder.close();
    }
}
