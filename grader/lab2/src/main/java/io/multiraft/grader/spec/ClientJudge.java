// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ClientCommand.Attempt;
import io.multiraft.grader.spec.ClientSpecification.Reaction;
import io.multiraft.grader.spec.ScriptedCluster.Group;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Compares the client under test, {@code c1}, with {@link ClientSpecification}: each request that it sends, each result
 * that it reports, and how long it takes.
 *
 * <p>Comments such as "2B 14" refer to the rules in the handouts, here to rule 14 of step 2B. These rules leave some
 * things open: the first server, the server after a TIMEOUT, whether a late reply to an earlier attempt counts, and the
 * exact times.
 */
final class ClientJudge implements Observer {
    /** One millisecond. All times are in microseconds. */
    private static final long MILLI = 1_000;

    /** What must happen immediately may take this long. */
    private static final long IMMEDIATELY = 20 * MILLI;

    /** A client of lab 4 must have queried the configuration after this many timeouts in a row. */
    private static final int MAX_TIMEOUTS_WITHOUT_QUERY = 4;

    /** A client may give up this much before or after its deadline. */
    private static final long DEADLINE_TOLERANCE = 500 * MILLI;

    private final Simulation simulation;
    private final ScriptedCluster cluster;
    private final long attemptTimeout;
    private final long backoff;
    private final long deadline;

    /** All commands in the order in which the client got them. */
    private final List<ClientCommand> commands = new ArrayList<>();

    private SimNode node;

    /** When the client could begin with its current command. */
    private long currentSince;

    private long lastActivity;
    private Optional<Long> clientId = Optional.empty();

    /** For each group name, the server that returned the last result. Absent if the client gave up that command. */
    private final Map<String, String> lastServers = new HashMap<>();

    /** The server that a leader hint named at {@link #expectedSince}. The client must try it immediately. */
    private Optional<String> expectedServer = Optional.empty();

    private long expectedSince;

    /** When the client last received a leader hint. The client need not follow several hints within one backoff. */
    private Optional<Long> lastHintMicros = Optional.empty();

    ClientJudge(Simulation simulation, ScriptedCluster cluster, KvClientOptions options) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.attemptTimeout = micros(options.attemptTimeout());
        this.backoff = micros(options.backoff());
        this.deadline = micros(options.deadline());
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }

    // ---- for the test -----------------------------------------------------------------------------------------------

    /** The client gets a command. */
    void submitted(ClientCommand command) {
        if (pendingCommand().isEmpty()) {
            currentSince = simulation.nowMicros();
            lastActivity = currentSince;
        }
        commands.add(command);
    }

    /** The command that the client works on: the first one without a result. */
    Optional<ClientCommand> pendingCommand() {
        return commands.stream().filter(command -> command.result().isEmpty()).findFirst();
    }

    @Override
    public void onBoot(SimNode booted) {
        node = booted;
    }

    // ==== Requests ===================================================================================================

    @Override
    public void onSend(Message message) {
        if (message.isReply()) {
            return;
        }
        checkProgress();
        KvRequest request = message.parse(KvRequest.parser());
        ClientCommand command = commands.stream()
                .filter(each -> each.command().equals(request.getCommand()))
                .findFirst()
                .orElseThrow(() -> new Violation(
                        Property.PROTOCOL, "c1 sends a command that it was not given: " + request.getCommand()));
        checkOrder(command);
        checkNumbers(command, request);
        Attempt attempt = new Attempt(message, request.getSequence(), totalConfigCount());
        Violation.unless(
                cluster.servers().contains(message.to()),
                Property.PROTOCOL,
                () -> "c1 sends " + command.name() + " to " + attempt.server()
                        + ", which is not the address of a server");
        checkGroup(command, attempt);
        checkFirstServer(command, attempt);
        checkNextServer(command, attempt);
        checkPace(command, attempt);
        command.attempts().add(attempt);
        checkAllServersAreTried(command);
        checkConfigIsQueried(command);
        lastActivity = simulation.nowMicros();
        expectedServer = expectedServer.filter(server -> !server.equals(attempt.server()));
    }

    /** How many configurations the client has received since the start of the run. */
    private long totalConfigCount() {
        return cluster.countConfigsSince(0);
    }

    /** 2B 14: one command at a time, in order. */
    private void checkOrder(ClientCommand command) {
        Violation.unless(
                command.result().isEmpty(),
                Property.RPC_BUDGET,
                () -> "c1 sends " + command.name() + " again, although it has reported its result, "
                        + command.result().orElseThrow());
        ClientCommand current = pendingCommand().orElseThrow();
        Violation.unless(
                command == current,
                Property.EXACTLY_ONCE,
                () -> "c1 sends " + command.name() + ", but " + current.name() + " comes first and has no result yet");
    }

    /** 2B 12 and 13: the client id stays the same, and only a new command gets a new, higher sequence number. */
    private void checkNumbers(ClientCommand command, KvRequest request) {
        Violation.unless(
                clientId.orElse(request.getClientId()) == request.getClientId(),
                Property.EXACTLY_ONCE,
                () -> "c1 sends " + command.name() + " with the client id " + request.getClientId()
                        + ", but its id was " + clientId.orElseThrow() + " before");
        clientId = Optional.of(request.getClientId());
        long sequence = request.getSequence();
        command.lastAttempt()
                .ifPresent(previous -> Violation.unless(
                        previous.sequence() == sequence,
                        Property.EXACTLY_ONCE,
                        () -> "c1 sends " + command.name() + " with the sequence number " + sequence
                                + ", but the previous attempt had the number " + previous.sequence()));
        long highest = commands.stream()
                .filter(other -> other != command)
                .flatMap(other -> other.attempts().stream())
                .mapToLong(Attempt::sequence)
                .max()
                .orElse(0);
        Violation.unless(
                sequence > highest,
                Property.EXACTLY_ONCE,
                () -> "c1 sends " + command.name() + " with the sequence number " + sequence
                        + (highest == 0
                                ? ", but the numbers must begin with 1"
                                : ", but an earlier command had the number " + highest));
    }

    /** 4A 12: a command goes to the group that owns the bucket in the newest configuration that the client has. */
    private void checkGroup(ClientCommand command, Attempt attempt) {
        Violation.unless(
                cluster.permits(command.command(), attempt.server()),
                Property.PROTOCOL,
                () -> "c1 sends " + command.name() + " to " + attempt.server() + " of "
                        + cluster.groupOf(attempt.server()).name()
                        + ". But in the newest configuration that it has received, the bucket of the key belongs to "
                        + cluster.groupFor(command.command())
                                .map(group -> group.name() + " with the servers " + group.servers())
                                .orElse("no group"));
    }

    /** 2B 16 and 4A 13: the next command for a group goes first to the server that has returned the last result. */
    private void checkFirstServer(ClientCommand command, Attempt attempt) {
        Group receiver = cluster.groupOf(attempt.server());
        String group = receiver.name();
        String last = Optional.ofNullable(lastServers.get(group))
                .filter(receiver.servers()::contains)
                .orElse(attempt.server());
        Violation.unless(
                !command.attempts().isEmpty() || last.equals(attempt.server()),
                Property.RPC_BUDGET,
                () -> "c1 sends " + command.name() + " first to " + attempt.server() + ", but the last result"
                        + (group.isEmpty() ? "" : " of " + group) + " came from " + last);
    }

    /**
     * 2B 17 and 4A 14: the client must try another server after a NOT_LEADER without a useful leader hint, and in lab 4
     * also after a TIMEOUT.
     */
    private void checkNextServer(ClientCommand command, Attempt attempt) {
        Optional<ErrorCode> uselessReply = command.lastAttempt()
                .filter(last -> last.server().equals(attempt.server()))
                .flatMap(last -> last.reply().filter(reply -> reactionTo(last, reply) == Reaction.RETRY))
                .map(KvReply::getError)
                .filter(error -> error == ErrorCode.NOT_LEADER
                        || (error == ErrorCode.TIMEOUT && cluster.requiresNextServerAfterTimeout()));
        Violation.unless(
                uselessReply.isEmpty()
                        || isNamedAsLeader(command, attempt.server())
                        || cluster.groupOf(attempt.server()).servers().size() == 1,
                Property.LIVENESS,
                () -> "c1 sends " + command.name() + " to " + attempt.server()
                        + " again, although the reply of this server was " + uselessReply.orElseThrow()
                        + " and named no other server of its group. It must try the next server");
    }

    /**
     * 2B 16 and 17, 4A 14: a request may immediately follow a hint or a newer configuration. But on average, a client
     * may send only two requests per backoff.
     */
    private void checkPace(ClientCommand command, Attempt attempt) {
        Optional<Attempt> previous = command.lastAttempt();
        if (previous.isEmpty()) {
            return;
        }
        long gap = attempt.sentMicros() - previous.get().sentMicros();
        Violation.unless(
                gap >= backoff - MILLI
                        || isNamedAsLeader(command, attempt.server())
                        || totalConfigCount() > previous.get().configCount(),
                Property.RPC_BUDGET,
                () -> "c1 sends " + command.name() + " to " + attempt.server() + " only " + gap / MILLI
                        + " ms after the previous attempt. The backoff is " + backoff / MILLI
                        + " ms, and no reply has named " + attempt.server() + " as the leader");
        List<Attempt> attempts = command.attempts();
        for (int i = 0; i < attempts.size(); i++) {
            long time = attempt.sentMicros() - attempts.get(i).sentMicros();
            int count = attempts.size() + 1 - i;
            long newConfigs = cluster.countConfigsSince(attempts.get(i).sentMicros());
            Violation.unless(
                    count <= 3 + 2 * time / backoff + 2 * newConfigs,
                    Property.RPC_BUDGET,
                    () -> "c1 has sent " + command.name() + " " + count + " times within " + (time + MILLI - 1) / MILLI
                            + " ms. With a backoff of " + backoff / MILLI
                            + " ms, it may send at most two requests per backoff on average");
        }
    }

    /** 2B 15: if no server replies, the client tries all of them in turn. */
    private void checkAllServersAreTried(ClientCommand command) {
        List<Attempt> attempts = command.attempts();
        List<String> servers =
                cluster.groupOf(attempts.get(attempts.size() - 1).server()).servers();
        int window = servers.size() + 2;
        if (attempts.size() < window) {
            return;
        }
        List<Attempt> latest = attempts.subList(attempts.size() - window, attempts.size());
        if (!latest.stream().allMatch(each -> servers.contains(each.server()))) {
            return;
        }
        boolean isWithoutReply = latest.stream().allMatch(each -> each.reply().isEmpty());
        Set<String> tried = new HashSet<>();
        latest.forEach(each -> tried.add(each.server()));
        Violation.unless(
                !isWithoutReply || tried.size() == servers.size(),
                Property.LIVENESS,
                () -> "The last " + window + " attempts of " + command.name()
                        + " have had no reply, but c1 has tried only " + tried + " of the " + servers.size()
                        + " servers in these attempts");
    }

    /** 4A: if a group does not reply, the client queries the configuration, because the group may have left. */
    private void checkConfigIsQueried(ClientCommand command) {
        List<Attempt> attempts = command.attempts();
        int first = attempts.size() - 1 - MAX_TIMEOUTS_WITHOUT_QUERY;
        boolean haveTimedOut = first >= 0
                && IntStream.range(first, attempts.size() - 1)
                        .allMatch(i -> attempts.get(i).reply().isEmpty()
                                && attempts.get(i + 1).sentMicros()
                                                - attempts.get(i).sentMicros()
                                        >= attemptTimeout);
        Violation.unless(
                !haveTimedOut
                        || !cluster.hasOmittedQuerySince(attempts.get(first).sentMicros()),
                Property.LIVENESS,
                () -> "c1 got no reply to " + MAX_TIMEOUTS_WITHOUT_QUERY + " consecutive attempts of " + command.name()
                        + ", but has not queried the configuration meanwhile. The group may have left");
    }

    // ==== Replies and results ========================================================================================

    @Override
    public void onDeliver(Message message) {
        if (!message.isReply() || node.ignores(message, simulation.nowMicros())) {
            return;
        }
        checkProgress();
        KvReply reply = message.parse(KvReply.parser());
        for (ClientCommand command : commands) {
            for (Attempt attempt : command.attempts()) {
                if (attempt.request() == message.request()) {
                    attempt.replied(reply, simulation.nowMicros());
                    received(command, attempt, reply);
                }
            }
        }
    }

    private void received(ClientCommand command, Attempt attempt, KvReply reply) {
        if (command.result().isPresent()) {
            return;
        }
        lastActivity = simulation.nowMicros();
        boolean namesServerOfOwner = cluster.groupFor(command.command())
                .filter(group -> group.servers().contains(reply.getLeaderHint()))
                .isPresent();
        if (!namesServerOfOwner || reactionTo(attempt, reply) != Reaction.FOLLOW_HINT) {
            return;
        }
        long now = simulation.nowMicros();
        boolean isOnlyHint = lastHintMicros.isEmpty() || now - lastHintMicros.get() > backoff;
        lastHintMicros = Optional.of(now);
        if (isLatest(command, attempt)
                && isAnsweredInTime(attempt)
                && !mayResultFromHint(command, attempt)
                && isOnlyHint) {
            expectedServer = Optional.of(reply.getLeaderHint());
            expectedSince = now;
        }
    }

    /** Whether a reply to the command has named {@code server} as the leader. */
    private static boolean isNamedAsLeader(ClientCommand command, String server) {
        return command.attempts().stream()
                .flatMap(attempt -> attempt.reply().stream())
                .anyMatch(reply -> reply.getLeaderHint().equals(server));
    }

    /**
     * Whether the client may have sent the latest attempt because of a leader hint. If so, the client must wait before
     * it follows another hint (2B 16).
     */
    private static boolean mayResultFromHint(ClientCommand command, Attempt latest) {
        List<Attempt> attempts = command.attempts();
        return isNamedAsLeader(command, latest.server())
                || (attempts.size() > 1
                        && attempts.get(attempts.size() - 2)
                                .reply()
                                .filter(reply -> !reply.getLeaderHint().isEmpty())
                                .isPresent());
    }

    private Reaction reactionTo(Attempt attempt, KvReply reply) {
        return ClientSpecification.reaction(
                reply, attempt.server(), cluster.groupOf(attempt.server()).servers());
    }

    /**
     * After its timeout, an attempt is over, even if the next one has not begun. The client may ignore a later reply.
     */
    private boolean isAnsweredInTime(Attempt attempt) {
        return attempt.repliedMicros() - attempt.sentMicros() < attemptTimeout;
    }

    private static boolean isLatest(ClientCommand command, Attempt attempt) {
        return command.lastAttempt().equals(Optional.of(attempt));
    }

    /** The client has reported the result of a command. */
    void completed(ClientCommand command, KvResult result) {
        expectedServer = Optional.empty();
        currentSince = simulation.nowMicros();
        lastActivity = currentSince;
        command.attempts()
                .forEach(attempt ->
                        lastServers.remove(cluster.groupOf(attempt.server()).name()));
        command.attempts().stream()
                .filter(attempt -> isResultOf(command, attempt, result))
                .max(Comparator.comparing(Attempt::repliedMicros))
                .map(Attempt::server)
                .ifPresent(server -> lastServers.put(cluster.groupOf(server).name(), server));
    }

    private static boolean isResultOf(ClientCommand command, Attempt attempt, KvResult result) {
        return attempt.reply()
                .flatMap(reply -> ClientSpecification.result(command.command().getOperation(), reply))
                .equals(Optional.of(result));
    }

    /** 2B 18 and 19: compares a result with the replies that the client had received. */
    void judgeResult(ClientCommand command) {
        KvResult result = command.result().orElseThrow();
        if (result instanceof KvResult.GaveUp gaveUp) {
            boolean isRetryUseless = command.attempts().stream()
                    .anyMatch(attempt -> attempt.reply()
                            .filter(reply -> reactionTo(attempt, reply) == Reaction.GIVE_UP)
                            .isPresent());
            Violation.unless(
                    isRetryUseless || command.latencyMicros() >= deadline - DEADLINE_TOLERANCE,
                    Property.LIVENESS,
                    () -> "c1 gives up " + command.name() + " after " + command.latencyMicros() / MILLI
                            + " ms, but the deadline is " + deadline / MILLI + " ms. The reason that c1 gives is \""
                            + gaveUp.reason() + "\"");
            Violation.unless(
                    !gaveUp.reason().isBlank(),
                    Property.LIVENESS,
                    () -> "c1 gives up " + command.name() + " without a reason");
            // an attempt that began while the bucket had a group needs time to end, plus two backoffs
            long sinceMicros = command.submittedMicros()
                    + (command.attempts().isEmpty() ? 0 : command.latencyMicros() - 3 * attemptTimeout);
            String required = cluster.requiredReason(command.command(), sinceMicros);
            Violation.unless(
                    isRetryUseless || gaveUp.reason().contains(required),
                    Property.LIVENESS,
                    () -> "c1 gives up " + command.name() + " with the reason \"" + gaveUp.reason()
                            + "\", but the reason must contain \"" + required + "\"");
            return;
        }
        Violation.unless(
                command.attempts().stream().anyMatch(attempt -> isResultOf(command, attempt, result)),
                Property.LINEARIZABILITY,
                () -> "c1 reports a result for " + command.name() + ", but no reply to this command contained it: "
                        + ResultText.of(result));
    }

    // ==== Progress ===================================================================================================

    /** Checks that the client has done in time what it must do. */
    void checkProgress() {
        long now = simulation.nowMicros();
        if (cluster.countConfigsSince(expectedSince) > 0) {
            expectedServer = Optional.empty();
        }
        Violation.unless(
                expectedServer.isEmpty() || now <= expectedSince + IMMEDIATELY,
                Property.RPC_BUDGET,
                () -> "c1 must send its command to " + expectedServer.orElseThrow()
                        + " immediately, because a server has named it as the leader. But it did not do this within "
                        + IMMEDIATELY / MILLI + " ms");
        pendingCommand().ifPresent(command -> checkProgress(command, now));
    }

    private void checkProgress(ClientCommand command, long now) {
        if (cluster.groupFor(command.command()).isEmpty()) {
            lastActivity = now; // the client waits for a configuration
        }
        long age = now - currentSince;
        Violation.unless(
                age <= deadline + DEADLINE_TOLERANCE,
                Property.LIVENESS,
                () -> "c1 must give up " + command.name() + ", because its deadline is " + deadline / MILLI
                        + " ms. But there is no result " + age / MILLI + " ms after c1 could begin with this command");
        long idle = now - lastActivity;
        Optional<Attempt> last = command.lastAttempt();
        if (last.isEmpty()) {
            Violation.unless(
                    idle <= cluster.startDelayMicros(),
                    Property.LIVENESS,
                    () -> "c1 must send " + command.name()
                            + ", because no other command is in progress. But it has sent nothing for "
                            + idle / MILLI + " ms");
            return;
        }
        last.get().reply().filter(reply -> isAnsweredInTime(last.get())).ifPresent(reply -> {
            Reaction reaction = reactionTo(last.get(), reply);
            Violation.unless(
                    idle <= IMMEDIATELY || (reaction != Reaction.REPORT_RESULT && reaction != Reaction.GIVE_UP),
                    Property.LIVENESS,
                    () -> "c1 must report the result of " + command.name() + " immediately, because the reply of "
                            + last.get().server() + " was " + reply.getError() + ". But it did not do this within "
                            + IMMEDIATELY / MILLI + " ms");
        });
        boolean waitsForConfig = cluster.areConfigServersDown()
                && last.get()
                        .reply()
                        .filter(reply -> reply.getError() == ErrorCode.WRONG_GROUP)
                        .isPresent();
        if (waitsForConfig) {
            lastActivity = now; // waiting for the config servers does not count as idle time
            return;
        }
        Violation.unless(
                idle <= 2 * attemptTimeout,
                Property.LIVENESS,
                () -> "c1 must try " + command.name()
                        + " again, because it has no result yet. But it has sent nothing for " + idle / MILLI
                        + " ms. attemptTimeout is " + attemptTimeout / MILLI + " ms");
    }
}
