// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.time.Duration;

/**
 * Clients that send random commands to a few keys, each in its own thread and one command at a time. The keys change
 * regularly, so that values and the history of each key stay short. There is one more client, for
 * {@link RecoveryChecker}.
 */
final class KvClients implements AutoCloseable {
    /** Number of the clients that send random commands. */
    static final int COUNT = 8;

    /** Id of the random stream of clients, see {@link SimRandom#of}. */
    private static final long CLIENT_RANDOM_STREAM = 0x434C4945;

    static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(3);

    /** A client that has not given up this long after {@link #COMMAND_TIMEOUT} counts as stuck. */
    private static final long GRACE_PERIOD_SECONDS = 60;

    private static final long KEY_LIFETIME_MICROS = 6_000_000;
    private static final int MAX_THINK_MILLIS = 30;

    /** Number of the client that reads for the {@link RecoveryChecker}. The others are numbered from 1. */
    private static final int ADDITIONAL_CLIENT = 0;

    private final HistoryRecorder recorder;
    private final EventLog eventLog;
    private final long seed;
    private final int keyCount;
    private final LiveClients<KvClient> clients;

    /** Creates the clients of {@code system}, which send nothing yet. */
    KvClients(LiveSystem system, long seed, HistoryRecorder recorder, EventLog eventLog) {
        this.recorder = recorder;
        this.eventLog = eventLog;
        this.seed = seed;
        this.keyCount = system.keyCount();
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(COMMAND_TIMEOUT);
        clients =
                new LiveClients<>("Client", new Address(Links.CLIENTS), COUNT + 1, () -> system.createClient(options));
    }

    /** Starts to send commands. */
    void start() {
        for (int number = 1; number <= COUNT; number++) {
            clients.repeat(new ClientLoop(number), recorder::reportViolation);
        }
    }

    /** Sends no more commands, and waits until all clients have a result or have given up. */
    void stop() throws InterruptedException {
        clients.stop();
    }

    /** Reads a key with the additional client, and returns whether there is a result. */
    boolean read(String key) {
        return !(execute(ADDITIONAL_CLIENT, KvCommands.command(Operation.GET, key, "")) instanceof KvResult.GaveUp);
    }

    private KvResult execute(int number, KvCommand command) {
        int operation = recorder.recordCall(number, command);
        KvResult result = send(number, command);
        recorder.recordReturn(operation, result);
        return result;
    }

    /** Executes a command with the additional client, and leaves it out of the history. */
    KvResult executeUnrecorded(KvCommand command) {
        return send(ADDITIONAL_CLIENT, command);
    }

    private KvResult send(int number, KvCommand command) {
        long limitSeconds = COMMAND_TIMEOUT.toSeconds() + GRACE_PERIOD_SECONDS;
        return clients.call(number, limitSeconds, (client, onResult) -> client.execute(command, onResult));
    }

    @Override
    public void close() {
        clients.close();
    }

    /** Sends the commands of one client. */
    private final class ClientLoop implements LiveClients.Step {
        private final int number;
        private final SimRandom random;
        private final int readPermille;
        private long lastWriteNumber;

        ClientLoop(int number) {
            this.number = number;
            this.random = SimRandom.of(seed, CLIENT_RANDOM_STREAM, number);
            // a client that mostly reads stays with a deposed leader that still replies, and so detects stale reads
            this.readPermille = number % 3 == 0 ? 850 : 350;
        }

        @Override
        public void run() throws InterruptedException {
            execute(number, nextCommand());
            Thread.sleep(random.nextInt(MAX_THINK_MILLIS));
        }

        private KvCommand nextCommand() {
            long keyGeneration = eventLog.nowMicros() / KEY_LIFETIME_MICROS;
            boolean usesTokens = random.chancePermille(600);
            String key = (usesTokens ? KvHistoryChecker.TOKEN_KEY_PREFIX : "k") + keyGeneration + "."
                    + random.nextInt(keyCount);
            if (random.chancePermille(readPermille)) {
                return KvCommands.command(Operation.GET, key, "");
            } else if (usesTokens) {
                return KvCommands.command(
                        Operation.APPEND, key, KvHistoryChecker.tokenWithSemicolon(number, ++lastWriteNumber));
            }
            return switch (random.nextInt(4)) {
                case 0 -> KvCommands.command(Operation.APPEND, key, "x" + number + "." + ++lastWriteNumber);
                case 1 -> KvCommands.command(Operation.DELETE, key, "");
                default -> KvCommands.command(Operation.PUT, key, "p" + number + "." + ++lastWriteNumber);
            };
        }
    }
}
