// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.lab1.campaign.LastingFaults;
import io.multiraft.grader.lab1.campaign.LastingFaults.Setback;
import io.multiraft.grader.lab1.campaign.ReplicatedRun;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A run of a key-value store, sharded or not. At its end, no acknowledged write may be lost, and the whole history must
 * be linearizable. Clients write values that contain a <em>token</em>, a text that no other write contains.
 */
public abstract class StoreRun extends ReplicatedRun {

    /** Workload parameter: how many of the clients are {@link GraderClient}s. The others run the client under test. */
    public static final String GRADER_CLIENTS = "wireClients";

    /** Workload parameter: how many of 1,000 commands are reads. */
    public static final String READ_PERMILLE = "readPermille";

    /** Workload parameter: minimum length of the values that are put. */
    public static final String VALUE_BYTES = "valueBytes";

    /** Prefix of the tokens that Puts write. It distinguishes them from the tokens of Appends. */
    protected static final String PUT_PREFIX = "p";

    /** The deadline of the client whose command cannot succeed. */
    private static final Duration SHORT_DEADLINE = Duration.ofSeconds(1);

    protected final KvHistoryChecker history = new KvHistoryChecker();
    private final List<String> keys;
    private final int appendOnlyKeyCount;

    /** Sends commands after all faults have ended; null until the first of these commands. */
    private RandomClient finalClient;

    /** Clients under test with the usual deadline and with a short one; null until faults last, and in step 2A. */
    private RandomClient usualClient;

    private RandomClient shortDeadlineClient;

    private long completedByClientsUnderTest;

    /**
     * Creates a run without starting it.
     *
     * @param keys the keys that the clients use. The append-only keys, which begin with {@link
     *     KvHistoryChecker#TOKEN_KEY_PREFIX}, come first
     */
    protected StoreRun(Schedule schedule, List<String> keys) {
        super(schedule);
        this.keys = keys;
        this.appendOnlyKeyCount = (int) keys.stream()
                .filter(key -> key.startsWith(KvHistoryChecker.TOKEN_KEY_PREFIX))
                .count();
    }

    /** Adds a client that belongs to the grader. */
    protected abstract KvCaller addGraderClient(Address address, long clientId);

    /** Adds a client under test. */
    protected abstract KvCaller addClientUnderTest(Address address, KvClientOptions options);

    /** The client that {@link #addClientUnderTest} adds. */
    TestedClient testedClient() {
        return TestedClient.OF_LAB_4;
    }

    /** Whether there is a client under test, and whether the servers recognise a repeated write. */
    boolean hasRetries() {
        return true;
    }

    /**
     * Called before a value that contains {@code token} is written to {@code key}. No other write contains this token.
     */
    protected void beforeTokenIsWritten(String token, ByteString key) {
        // only of interest if buckets move
    }

    /** Whether the clients begin no more commands, although the faults have not ended yet. */
    boolean isSilent() {
        return false;
    }

    /** Checks what the servers store, after all keys have been read. */
    protected void checkStorage() {
        // only of interest if buckets move
    }

    @Override
    protected final List<Client> createClients() {
        return createClients(number -> new RandomClient(number, number <= schedule.workload(GRADER_CLIENTS)));
    }

    /** A client that sends random commands. */
    private final class RandomClient extends Client {
        private final KvCaller caller;
        private final boolean isGraderClient;
        private long lastTokenNumber;
        private Optional<KvResult> lastResult = Optional.empty();

        RandomClient(int number, boolean isGraderClient) {
            this(number, isGraderClient, KvClientOptions.DEFAULT);
        }

        RandomClient(int number, boolean isGraderClient, KvClientOptions options) {
            super(number);
            this.isGraderClient = isGraderClient;
            this.caller =
                    isGraderClient ? addGraderClient(address, graderClientId()) : addClientUnderTest(address, options);
        }

        /** Some IDs have the same lower 32 bits, others are negative. */
        private long graderClientId() {
            return random.chancePermille(500) ? (((long) number) << 32) + 7 : -number;
        }

        @Override
        protected void executeNext(Runnable onComplete) {
            if (isSilent()) {
                onComplete.run();
            } else {
                execute(nextCommand(), onComplete);
            }
        }

        void execute(KvCommand command, Runnable onComplete) {
            lastResult = Optional.empty();
            int operation = history.recordCall(number, command, simulation.nowMicros());
            caller.execute(command, result -> {
                lastResult = Optional.of(result);
                history.recordReturn(operation, result, simulation.nowMicros());
                completedByClientsUnderTest += isGraderClient || result instanceof KvResult.GaveUp ? 0 : 1;
                onComplete.run();
            });
        }

        KvCommand newAppend(String key) {
            return writeCommand(
                    Operation.APPEND, key, KvHistoryChecker.tokenWithSemicolon(number, ++lastTokenNumber), "");
        }

        boolean hasGivenUp() {
            return lastResult.orElse(null) instanceof KvResult.GaveUp;
        }

        private KvCommand nextCommand() {
            boolean usesAppendOnlyKey = random.chancePermille(600);
            String key = keys.get(
                    usesAppendOnlyKey
                            ? random.nextInt(appendOnlyKeyCount)
                            : appendOnlyKeyCount + random.nextInt(keys.size() - appendOnlyKeyCount));
            if (random.chancePermille((int) schedule.workload(READ_PERMILLE))) {
                return KvCommands.command(Operation.GET, key, "");
            } else if (usesAppendOnlyKey || random.chancePermille(200)) {
                return newAppend(key);
            } else if (random.chancePermille(200)) {
                return KvCommands.command(Operation.DELETE, key, "");
            }
            String padding = " ".repeat((int) schedule.workload(VALUE_BYTES));
            return writeCommand(
                    Operation.PUT,
                    key,
                    PUT_PREFIX + KvHistoryChecker.tokenWithSemicolon(number, ++lastTokenNumber),
                    padding);
        }
    }

    /** Creates a command that writes {@code token}, which must be unique, followed by {@code padding}. */
    protected final KvCommand writeCommand(Operation operation, String key, String token, String padding) {
        KvCommand command = KvCommands.command(operation, key, token + padding);
        beforeTokenIsWritten(token, command.getKey());
        return command;
    }

    // ---- while faults last ----------------------------------------------------------------------------------------

    @Override
    protected boolean splitGroups(LastingFaults faults) {
        // a fault affects only the clients that exist when it begins
        finalClient = new RandomClient(clients().size() + 1, /* isGraderClient= */ true);
        if (hasRetries()) {
            usualClient = new RandomClient(finalClient.number + 1, /* isGraderClient= */ false);
            shortDeadlineClient = new RandomClient(
                    finalClient.number + 2,
                    /* isGraderClient= */ false,
                    KvClientOptions.DEFAULT.withDeadline(SHORT_DEADLINE));
        }
        return super.splitGroups(faults);
    }

    @Override
    protected void awaitProgressDespite(LastingFaults faults) {
        KvCommand get = KvCommands.command(Operation.GET, keys.get(0), "");
        executeAndWait(get); // first, so that no write helps a new leader to serve reads
        if (hasRetries()) {
            executeAndWait(finalClient.newAppend(keys.get(0)));
        }
        // a client that hints trap in a minority fails a test of its own, and must not lose these points as well
        if (hasRetries() && !faults.canMisleadClients()) {
            repeatUntilExecuted(usualClient, get);
        }
        awaitClients();
    }

    /**
     * Repeats {@code get} until it has a result, because a client that chooses servers at random may give up now and
     * then.
     */
    private void repeatUntilExecuted(RandomClient client, KvCommand get) {
        client.execute(get, () -> {});
        awaitWhileProgressing(Text.of("kv.client-misses-majority", client.address), () -> {
            if (client.hasGivenUp()) {
                client.execute(get, () -> {});
            }
            return client.lastResult.isPresent();
        });
    }

    @Override
    protected List<Setback> setbacks() {
        return hasRetries() ? List.of(Setback.values()) : super.setbacks();
    }

    @Override
    protected void checkResultWithoutMajority() {
        long start = simulation.nowMicros();
        Duration tolerance = testedClient().deadlineTolerance().duration();
        shortDeadlineClient.execute(shortDeadlineClient.newAppend(keys.get(0)), () -> {});
        simulation.runUntil(
                start + SHORT_DEADLINE.plus(tolerance).toNanos() / 1_000,
                () -> shortDeadlineClient.lastResult.isPresent());
        long millis = (simulation.nowMicros() - start) / 1_000;
        Text result = shortDeadlineClient.lastResult.map(ResultText::of).orElse(Text.of("kv.nothing-returned"));
        boolean isTooEarly = millis < SHORT_DEADLINE.minus(tolerance).toMillis();
        boolean claimsResult = shortDeadlineClient.lastResult.isPresent() && !shortDeadlineClient.hasGivenUp();
        String ruleOfResults = testedClient() == TestedClient.OF_LAB_2 ? "2B.client" : "4A.shard-client";
        Text facts = Text.of("kv.not-given-up", shortDeadlineClient.address, result, millis, SHORT_DEADLINE.toMillis());
        Violation.require(
                shortDeadlineClient.hasGivenUp() && !isTooEarly,
                claimsResult ? Property.LINEARIZABILITY : Property.LIVENESS,
                () -> despiteRecovery(
                        claimsResult
                                ? facts.breaking("2A.5", ruleOfResults)
                                : testedClient().withOwnRules(facts.breaking("2B.19", "4A.15"))));
    }

    // ---- after the faults -----------------------------------------------------------------------------------------

    /** Executes a command with an additional client of the grader, after all faults have ended. */
    protected final KvResult executeAndWait(KvCommand command) {
        if (finalClient == null) {
            finalClient = new RandomClient(clients().size() + 1, true);
        }
        finalClient.execute(command, () -> {});
        awaitWhileProgressing(
                Text.of(
                        "kv.final-command-without-result",
                        command.getOperation(),
                        command.getKey().toStringUtf8()),
                () -> finalClient.lastResult.isPresent());
        return finalClient.lastResult.get();
    }

    @Override
    protected void checkFinalState() {
        readAllKeys();
        checkStorage();
        awaitAllApplied();
        history.checkLinearizable();
    }

    /** Adds a read of each key to the history, and checks that no append is lost. */
    final void readAllKeys() {
        for (String key : keys) {
            executeAndWait(KvCommands.command(Operation.GET, key, ""));
            if (key.startsWith(KvHistoryChecker.TOKEN_KEY_PREFIX)) {
                history.checkNoAppendIsLost(key, history.lastReadValue());
            }
        }
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        coverage.put("operations", history.operationCount());
        coverage.put("answered", history.completedCount());
        // a client that always gives up can never violate a property
        coverage.put("completedByYourClient", completedByClientsUnderTest);
        return coverage;
    }
}
