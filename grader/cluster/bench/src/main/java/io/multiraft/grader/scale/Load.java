// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * The clients of one run, and their history. Each client sends its next command as soon as it has the result of the
 * previous one. Real clients have a thread of their own, hence the locks.
 */
final class Load {
    static final int VALUE_BYTES = 100;

    /** One of this many commands is a get; the others are puts. */
    private static final int COMMANDS_PER_GET = 5;

    /** Longer than the deadline of a client, which can say more about the reason. */
    private static final int MAX_SILENCE_SECONDS = 40;

    private final Testbed testbed;
    private final RandomGenerator random;
    private final KvHistoryChecker history = new KvHistoryChecker();
    private final Set<ByteString> writtenKeys = new LinkedHashSet<>();
    private final List<Sample> samples = new ArrayList<>();
    private List<Testbed.Client> clients = List.of();
    private BooleanSupplier isIdle = () -> true;

    /** The clients of the steady load are numbered from 0 upwards, all others from -1 downwards. */
    private int lastExtraClient;

    private long lastValue;
    private volatile int sampleCount;
    private volatile boolean isStopping;
    private volatile long lastProgressMicros;
    private volatile Optional<Text> failure = Optional.empty();

    /** A command of the steady load that has a result. */
    record Sample(int client, long endMicros, long latencyMicros) {}

    Load(Testbed testbed, RandomGenerator random) {
        this.testbed = testbed;
        this.random = random;
    }

    /** The latency that this percentage of {@code samples} does not exceed; 0 if there are none. */
    static double latencyMillis(List<Sample> samples, int percent) {
        long[] micros =
                samples.stream().mapToLong(Sample::latencyMicros).sorted().toArray();
        return micros.length == 0 ? 0 : micros[(int) ((micros.length * (long) percent + 99) / 100) - 1] / 1e3;
    }

    static KvCommand get(ByteString key) {
        return KvCommands.command(Operation.GET, key, ByteString.EMPTY);
    }

    /** A put of a value that no other command writes. */
    synchronized KvCommand put(ByteString key, int valueBytes) {
        String number = Long.toString(++lastValue);
        return KvCommands.command(
                Operation.PUT, key, ByteString.copyFromUtf8(number + ".".repeat(valueBytes - number.length())));
    }

    /**
     * Executes {@code commands} one after the other, and waits for their results. The client is new, so it finds the
     * buckets where the latest configuration has them.
     */
    void executeWithNewClient(List<KvCommand> commands) {
        Iterator<KvCommand> next = commands.iterator();
        await(run(testbed.startClients(1), --lastExtraClient, client -> poll(next)));
    }

    private static Optional<KvCommand> poll(Iterator<KvCommand> commands) {
        return commands.hasNext() ? Optional.of(commands.next()) : Optional.empty();
    }

    /**
     * Starts the steady load. Each client first gets one result and waits for the others, so that all of them have a
     * configuration.
     *
     * @param keyOf chooses the key of the next command, given the number of the client, from 0
     */
    void start(int clientCount, IntFunction<ByteString> keyOf) {
        clients = testbed.startClients(clientCount);
        Set<Integer> greeted = new HashSet<>();
        await(run(
                clients,
                0,
                client -> Optional.of(client)
                        .filter(greeted::add)
                        .map(keyOf::apply)
                        .map(Load::get)));
        synchronized (this) {
            samples.clear();
            sampleCount = 0;
        }
        isIdle = run(
                clients, 0, client -> isStopping ? Optional.empty() : Optional.of(randomCommand(keyOf.apply(client))));
    }

    private KvCommand randomCommand(ByteString key) {
        return random.nextInt(COMMANDS_PER_GET) == 0 ? get(key) : put(key, VALUE_BYTES);
    }

    /** Lets the steady load run for this many more results. */
    void awaitResults(int count) {
        int total = sampleCount + count;
        await(() -> sampleCount >= total);
    }

    /** Lets the steady load run until this time. */
    void awaitTime(long micros) {
        await(() -> testbed.nowMicros() >= micros);
    }

    /** All results of the steady load so far, in the order of their arrival. */
    synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }

    /**
     * Ends the load, reads each key that was written, and checks the whole history.
     *
     * @return the number of commands in the history
     * @throws ExperimentFailure unless the history is linearizable
     */
    long finish() {
        isStopping = true;
        await(isIdle);
        Iterator<KvCommand> gets = writtenKeys.stream().map(Load::get).toList().iterator();
        await(run(clients, 0, client -> poll(gets)));
        Verdict<?, ?> verdict = history.verdict();
        if (verdict instanceof Verdict.NotLinearizable<?, ?> violation) {
            throw new ExperimentFailure(wrongResult(violation.facts(TimeFormat.MICROSECONDS)));
        } else if (verdict instanceof Verdict.Undecided<?, ?>) {
            throw new ExperimentFailure(Text.of("scale.undecided"));
        }
        return history.completedCount();
    }

    private static Text wrongResult(Text facts) {
        return Text.of("scale.not-linearizable", facts.asSentence());
    }

    /**
     * Lets each client execute commands until {@code nextCommand} has none for its number.
     *
     * @return tells whether all of them have finished
     */
    private BooleanSupplier run(
            List<Testbed.Client> running, int firstNumber, IntFunction<Optional<KvCommand>> nextCommand) {
        AtomicInteger active = new AtomicInteger(running.size());
        for (int i = 0; i < running.size(); i++) {
            int number = firstNumber + i;
            running.get(i).submit(client -> sendNext(client, number, nextCommand, active));
        }
        return () -> active.get() == 0;
    }

    private synchronized void sendNext(
            KvClient client, int number, IntFunction<Optional<KvCommand>> nextCommand, AtomicInteger active) {
        Optional<KvCommand> command = failure.isPresent() ? Optional.empty() : nextCommand.apply(number);
        if (command.isEmpty()) {
            active.decrementAndGet();
            return;
        }
        if (command.get().getOperation() == Operation.PUT) {
            writtenKeys.add(command.get().getKey());
        }
        long sentMicros = testbed.nowMicros();
        int operation = history.recordCall(number, command.get(), sentMicros);
        client.execute(command.get(), result -> {
            record(number, operation, sentMicros, result);
            sendNext(client, number, nextCommand, active);
        });
    }

    private synchronized void record(int client, int operation, long sentMicros, KvResult result) {
        lastProgressMicros = testbed.nowMicros();
        try {
            history.recordReturn(operation, result, lastProgressMicros);
        } catch (Violation violation) {
            failure = Optional.of(wrongResult(violation.finding().facts()));
        }
        if (result instanceof KvResult.GaveUp gaveUp) {
            failure = Optional.of(Text.of("scale.gave-up", gaveUp.reason()));
        } else if (client >= 0) {
            samples.add(new Sample(client, lastProgressMicros, lastProgressMicros - sentMicros));
            sampleCount = samples.size();
        }
    }

    private void await(BooleanSupplier condition) {
        lastProgressMicros = testbed.nowMicros();
        testbed.await(() -> {
            if (testbed.nowMicros() - lastProgressMicros > MAX_SILENCE_SECONDS * 1_000_000L) {
                throw new ExperimentFailure(Text.of("scale.no-result", MAX_SILENCE_SECONDS));
            }
            return failure.isPresent() || condition.getAsBoolean();
        });
        if (failure.isPresent()) {
            throw new ExperimentFailure(failure.get());
        }
    }
}
