// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Fills the store, and keeps changing the data during the faults. Each key belongs to one client, which waits for every
 * result. So the right value of each key is known without a history.
 */
final class BulkData implements AutoCloseable {
    private static final int CLIENTS = 32;

    /** A third of the bytes is in small values, which fill LevelDB's tables. The others go to value files. */
    private static final int SMALL_VALUE_BYTES = 1_800;

    private static final int LARGE_VALUE_BYTES = 50_000;
    private static final int KEYS_PER_LARGE_VALUE = 15;
    private static final int MEAN_VALUE_BYTES = 5_000;
    private static final int MAX_THINK_MILLIS = 500;
    private static final ByteString SUFFIX = ByteString.copyFromUtf8("+");

    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x42554C4B;

    /** Appends show a lost value for good, whereas the next put would repair it. */
    private static final List<Operation> OPERATIONS =
            List.of(Operation.GET, Operation.PUT, Operation.APPEND, Operation.APPEND, Operation.DELETE);

    private final long seed;
    private final int keysPerClient;
    private final int[] puts;
    private final int[] appends;
    private final LiveClients<KvClient> clients;
    private final HistoryRecorder recorder;

    BulkData(LiveSystem system, LiveSetup setup, HistoryRecorder recorder) {
        this.seed = setup.seed();
        this.recorder = recorder;
        keysPerClient = setup.megabytes() * 1_000_000 / MEAN_VALUE_BYTES / CLIENTS + 1;
        puts = new int[keysPerClient * CLIENTS];
        appends = new int[puts.length];
        KvClientOptions options = new KvClientOptions(
                Duration.ofSeconds(1), Duration.ofMillis(200), Duration.ofSeconds(LiveRun.TIMEOUT_SECONDS));
        clients = new LiveClients<>(
                "Bulk client", new Address("bulk-clients"), CLIENTS, () -> system.createClient(options));
    }

    int keyCount() {
        return puts.length;
    }

    /** Writes all keys; throws a {@link Violation} if that fails. */
    void fill() throws InterruptedException {
        forEachKey(this::put);
    }

    /** Begins to read and change random keys. */
    void startChanges() {
        IntStream.range(0, CLIENTS).forEach(client -> {
            SimRandom random = SimRandom.of(seed, RANDOM_STREAM, client);
            clients.repeat(() -> change(client, random), recorder::reportViolation);
        });
    }

    private void change(int client, SimRandom random) throws InterruptedException {
        int skewed = random.nextInt(1 + random.nextInt(keysPerClient));
        perform(OPERATIONS.get(random.nextInt(OPERATIONS.size())), skewed * CLIENTS + client);
        Thread.sleep(random.nextInt(MAX_THINK_MILLIS));
    }

    /** Ends the changes, and reads all keys; throws a {@link Violation} if one has a wrong value. */
    void stopAndVerify() throws InterruptedException {
        clients.stop();
        forEachKey(key -> perform(Operation.GET, key));
    }

    private void perform(Operation operation, int key) {
        switch (operation) {
            case PUT -> put(key);
            case APPEND -> {
                expect(new KvResult.Done(), Operation.APPEND, key, SUFFIX);
                appends[key]++;
            }
            case DELETE -> {
                expect(new KvResult.Done(), Operation.DELETE, key, ByteString.EMPTY);
                expect(new KvResult.NoSuchKey(), Operation.GET, key, ByteString.EMPTY);
                put(key); // the store keeps its size
            }
            default -> expect(new KvResult.Found(valueOf(key)), Operation.GET, key, ByteString.EMPTY);
        }
    }

    private void put(int key) {
        puts[key]++;
        appends[key] = 0;
        expect(new KvResult.Done(), Operation.PUT, key, valueOf(key));
    }

    private ByteString valueOf(int key) {
        int length = key % KEYS_PER_LARGE_VALUE == 0 ? LARGE_VALUE_BYTES : SMALL_VALUE_BYTES;
        byte[] value = new byte[length + appends[key]];
        new SplittableRandom((long) puts[key] * keyCount() + key).nextBytes(value);
        Arrays.fill(value, length, value.length, SUFFIX.byteAt(0));
        return ByteString.copyFrom(value);
    }

    private void expect(KvResult expected, Operation operation, int key, ByteString value) {
        String name = "bulk/" + key;
        KvCommand command = KvCommands.command(operation, ByteString.copyFromUtf8(name), value);
        KvResult result = clients.call(
                key % CLIENTS, 2 * LiveRun.TIMEOUT_SECONDS, (client, onResult) -> client.execute(command, onResult));
        if (result instanceof KvResult.GaveUp gaveUp) {
            throw new Violation(
                    Property.LIVENESS, "The " + operation + " of " + name + " has no result: " + gaveUp.reason());
        } else if (!result.equals(expected)) {
            throw new Violation(
                    Property.LINEARIZABILITY,
                    "The " + operation + " of " + name + " returned " + describe(result)
                            + ", but after the writes of its only client it must return " + describe(expected) + ".");
        }
    }

    private static String describe(KvResult result) {
        if (result instanceof KvResult.Found found) {
            return found.value().size() + " bytes with the checksum "
                    + Hashing.crc32().hashBytes(found.value().toByteArray());
        }
        return result.getClass().getSimpleName();
    }

    private void forEachKey(IntConsumer action) throws InterruptedException {
        IntStream.range(0, CLIENTS)
                .forEach(client -> clients.start(() -> forEachKeyOf(client, action), recorder::reportViolation));
        clients.stop();
        recorder.requireNoViolation();
    }

    private void forEachKeyOf(int client, IntConsumer action) {
        for (int key = client; key < keyCount() && recorder.violation().isEmpty(); key += CLIENTS) {
            action.accept(key);
        }
    }

    @Override
    public void close() {
        clients.close();
    }
}
