// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Violation.require;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.spec.ClientCommand.Attempt;
import io.multiraft.grader.lab2.spec.ClientSpecification.Reaction;
import io.multiraft.grader.lab2.spec.ScriptedCluster.Group;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    /** A client that chooses at random tries each server within this many attempts per server, almost certainly. */
    private static final int RANDOM_ATTEMPTS_PER_SERVER = 20;

    /** A client may give up this much before or after its deadline. */
    private static final long DEADLINE_TOLERANCE = 500 * MILLI;

    private final Simulation simulation;
    private final ScriptedCluster cluster;
    private final long attemptTimeout;
    private final long backoff;
    private final long deadline;

    /** All commands in the order in which the client got them. */
    private final List<ClientCommand> commands = new ArrayList<>();

    /** For each id that the client had before a restart, the highest sequence number that it used. */
    private final Map<Long, Long> earlierSessions = new HashMap<>();

    /** The number of attempts since the last result, also of commands that the client has given up. */
    private int attemptsWithoutResult;

    /** The number of the event in which the client could begin with the pending command. */
    private long beginEvent;

    private SimNode node;

    private long lastActivity;
    private Optional<Long> clientId = Optional.empty();

    /** For each group, the server that returned the last result. Absent if the client gave up that command. */
    private final Map<Long, String> lastServers = new HashMap<>();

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
            lastActivity = simulation.nowMicros();
            beginEvent = simulation.eventCount();
        }
        command.start(simulation.nowMicros());
        commands.add(command);
    }

    /** The command that the client works on: the first one without a result. */
    Optional<ClientCommand> pendingCommand() {
        for (ClientCommand command : commands) {
            if (command.result().isEmpty()) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    /** The client crashes. Its commands get no result, and it knows nothing about the servers any more. */
    void crashed() {
        clientId.ifPresent(id -> earlierSessions.merge(id, highestSequence(commands.stream()), Math::max));
        commands.clear();
        clientId = Optional.empty();
        lastServers.clear();
        expectedServer = Optional.empty();
        lastHintMicros = Optional.empty();
    }

    private static long highestSequence(Stream<ClientCommand> commands) {
        // checkNumbers ensures that all attempts of a command have the same number
        return commands.filter(command -> !command.attempts().isEmpty())
                .mapToLong(command -> command.attempts().get(0).sequence())
                .max()
                .orElse(0);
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
        ClientCommand command = commandOf(request)
                .orElseThrow(() -> new Violation(
                        PROTOCOL,
                        Text.of("kv-spec.client-invents-command", ScriptedClients.describe(request.getCommand()))));
        if (command.hasCompletedOnTimer(simulation.nowMicros())) {
            // a client that handles several replies or timeouts at once may have sent this before it had the result
            command.attempts().add(new Attempt(message, request.getSequence(), totalConfigCount()));
            return;
        }
        checkOrder(command);
        checkNumbers(command, request);
        Attempt attempt = new Attempt(message, request.getSequence(), totalConfigCount());
        require(
                cluster.servers().contains(message.to()),
                PROTOCOL,
                () -> Text.of("kv-spec.client-unknown-address", command.name(), attempt.server()));
        checkGroup(command, attempt);
        checkFirstServer(command, attempt);
        checkNextServer(command, attempt);
        checkPace(command, attempt);
        command.attempts().add(attempt);
        attemptsWithoutResult++;
        checkAllServersAreTried(command);
        checkConfigIsQueried(command);
        lastActivity = simulation.nowMicros();
        expectedServer = expectedServer.filter(server -> !server.equals(attempt.server()));
    }

    /** Of several equal commands, a request belongs to the one with its number, or else to the first without a result. */
    Optional<ClientCommand> commandOf(KvRequest request) {
        List<ClientCommand> equal = commands.stream()
                .filter(each -> each.command().equals(request.getCommand()))
                .toList();
        return equal.stream()
                .filter(each -> each.result().isEmpty() || highestSequence(Stream.of(each)) == request.getSequence())
                .findFirst()
                .or(() -> Lists.reverse(equal).stream().findFirst());
    }

    /** How many configurations the client has received since the start of the run. */
    private long totalConfigCount() {
        return cluster.countConfigsSince(0);
    }

    /** 2B 14: one command at a time, in order. */
    private void checkOrder(ClientCommand command) {
        command.result().ifPresent(result -> {
            throw new Violation(
                    RPC_BUDGET,
                    Text.of("kv-spec.client-sends-after-result", command.name(), ClientCommand.describe(result)));
        });
        ClientCommand current = pendingCommand().orElseThrow();
        require(
                command == current,
                EXACTLY_ONCE,
                () -> Text.of("kv-spec.client-out-of-order", command.name(), current.name()));
    }

    /** 2B 12 and 13: the client id stays the same, and only a new command gets a new, higher sequence number. */
    private void checkNumbers(ClientCommand command, KvRequest request) {
        Text name = command.name();
        long id = request.getClientId();
        long firstId = clientId.orElse(id);
        require(id == firstId, EXACTLY_ONCE, () -> Text.of("kv-spec.client-changes-id", name, id, firstId));
        clientId = Optional.of(id);
        long sequence = request.getSequence();
        command.lastAttempt().filter(last -> last.sequence() != sequence).ifPresent(last -> {
            long event = last.request().sentEvent();
            throw new Violation(
                    EXACTLY_ONCE, Text.of("kv-spec.client-changes-sequence", name, sequence, last.sequence(), event));
        });
        long beforeRestart = earlierSessions.getOrDefault(id, Long.MIN_VALUE);
        require(
                sequence > beforeRestart,
                EXACTLY_ONCE,
                () -> Text.of("kv-spec.client-reuses-session", name, id, sequence, beforeRestart));
        long highest = highestSequence(commands.stream().filter(other -> other != command));
        require(
                sequence > highest,
                EXACTLY_ONCE,
                () -> highest == 0
                        ? Text.of("kv-spec.client-first-sequence", command.name(), sequence)
                        : Text.of("kv-spec.client-reuses-sequence", command.name(), sequence, highest));
    }

    /** 4A 12: a command goes to the group that owns the bucket in the newest configuration that the client has. */
    private void checkGroup(ClientCommand command, Attempt attempt) {
        require(cluster.permits(command.command(), attempt.server()), PROTOCOL, () -> {
            long gid = cluster.groupOf(attempt.server()).gid();
            Text owner =
                    cluster.groupFor(command.command()).map(Group::describe).orElse(Text.of("kv-spec.no-group"));
            return Text.of("kv-spec.client-wrong-group", command.name(), attempt.server(), gid, owner);
        });
    }

    /** 2B 16 and 4A 13: the next command for a group goes first to the server that has returned the last result. */
    private void checkFirstServer(ClientCommand command, Attempt attempt) {
        Group receiver = cluster.groupOf(attempt.server());
        long gid = receiver.gid();
        String last = Optional.ofNullable(lastServers.get(gid))
                .filter(receiver.servers()::contains)
                .orElse(attempt.server());
        Efficiency.require(
                !command.attempts().isEmpty() || last.equals(attempt.server()),
                RPC_BUDGET,
                () -> gid == 0
                        ? Text.of("kv-spec.client-forgets-leader", command.name(), attempt.server(), last)
                        : Text.of("kv-spec.client-forgets-group-leader", command.name(), attempt.server(), gid, last));
    }

    /**
     * 2B 17 and 4A 14: the client must try another server after a NOT_LEADER without a useful leader hint, and in lab 4
     * also after a TIMEOUT.
     */
    private void checkNextServer(ClientCommand command, Attempt attempt) {
        Optional<ErrorCode> uselessReply = command.lastAttempt()
                .filter(last -> last.server().equals(attempt.server()))
                // a newer configuration may have ended that attempt before its reply arrived
                .filter(last ->
                        totalConfigCount() - cluster.countConfigsSince(last.repliedMicros() + 1) == last.configCount())
                .flatMap(last -> last.reply().filter(reply -> reactionTo(last, reply) == Reaction.RETRY))
                .map(KvReply::getError)
                .filter(error -> error == ErrorCode.NOT_LEADER
                        || (error == ErrorCode.TIMEOUT && cluster.requiresNextServerAfterTimeout()));
        require(
                uselessReply.isEmpty()
                        || isNamedAsLeader(command, attempt.server())
                        || cluster.groupOf(attempt.server()).servers().size() == 1,
                LIVENESS,
                () -> Text.of(
                        "kv-spec.client-repeats-server", command.name(), attempt.server(), uselessReply.orElseThrow()));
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
        Text name = command.name();
        long gap = attempt.sentMicros() - previous.get().sentMicros();
        Efficiency.require(
                gap >= backoff - MILLI
                        || isNamedAsLeader(command, attempt.server())
                        || totalConfigCount() > previous.get().configCount(),
                RPC_BUDGET,
                () -> Text.of("kv-spec.client-skips-backoff", name, attempt.server(), gap / MILLI, backoff / MILLI));
        List<Attempt> attempts = command.attempts();
        for (int i = 0; i < attempts.size(); i++) {
            long time = attempt.sentMicros() - attempts.get(i).sentMicros();
            long millis = (time + MILLI - 1) / MILLI;
            int count = attempts.size() + 1 - i;
            long newConfigs = cluster.countConfigsSince(attempts.get(i).sentMicros());
            Efficiency.require(
                    count <= 3 + 2 * time / backoff + 2 * newConfigs,
                    RPC_BUDGET,
                    () -> Text.of("kv-spec.client-too-many-attempts", name, count, millis, backoff / MILLI));
        }
    }

    /** 2B 15: if no server replies, the client does not stay with one of them, and leaves none out. */
    private void checkAllServersAreTried(ClientCommand command) {
        List<String> servers =
                cluster.groupOf(command.lastAttempt().orElseThrow().server()).servers();
        checkServersAreTried(command, servers, 3, Math.min(2, servers.size()));
        checkServersAreTried(command, servers, RANDOM_ATTEMPTS_PER_SERVER * servers.size(), servers.size());
    }

    /** If the last {@code window} attempts have had no reply, they must have gone to {@code count} servers. */
    private static void checkServersAreTried(ClientCommand command, List<String> servers, int window, int count) {
        List<Attempt> attempts = command.attempts();
        if (attempts.size() < window) {
            return;
        }
        List<Attempt> latest = attempts.subList(attempts.size() - window, attempts.size());
        if (!latest.stream().allMatch(each -> servers.contains(each.server()))) {
            return;
        }
        // a late reply to an earlier attempt may have led the client back to a server
        long since = latest.get(0).sentMicros();
        boolean isWithoutReply =
                attempts.stream().noneMatch(each -> each.reply().isPresent() && each.repliedMicros() > since);
        Set<String> tried = latest.stream().map(Attempt::server).collect(Collectors.toSet());
        require(
                !isWithoutReply || tried.size() >= count,
                LIVENESS,
                () -> Text.of("kv-spec.client-omits-servers", window, command.name(), tried, servers.size()));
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
        require(
                !haveTimedOut
                        || !cluster.hasOmittedQuerySince(attempts.get(first).sentMicros()),
                LIVENESS,
                () -> Text.of("kv-spec.client-omits-query", MAX_TIMEOUTS_WITHOUT_QUERY, command.name()));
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
        boolean isLatest = command.lastAttempt().equals(Optional.of(attempt));
        if (isLatest && isAnsweredInTime(attempt) && !mayResultFromHint(command, attempt) && isOnlyHint) {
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

    /** The client has reported the result of a command. */
    void completed(ClientCommand command, KvResult result) {
        attemptsWithoutResult = result instanceof KvResult.GaveUp ? attemptsWithoutResult : 0;
        expectedServer = Optional.empty();
        lastActivity = simulation.nowMicros();
        beginEvent = simulation.eventCount();
        pendingCommand().ifPresent(next -> next.start(simulation.nowMicros()));
        command.attempts()
                .forEach(attempt ->
                        lastServers.remove(cluster.groupOf(attempt.server()).gid()));
        List<String> sources = command.attempts().stream()
                .filter(attempt -> isResultOf(command, attempt, result))
                .filter(attempt -> simulation.nowMicros() - attempt.repliedMicros() <= IMMEDIATELY)
                .map(Attempt::server)
                .distinct()
                .toList();
        if (sources.size() == 1) { // of equal results that arrive together, the client may have used any
            lastServers.put(cluster.groupOf(sources.get(0)).gid(), sources.get(0));
        }
    }

    private static boolean isResultOf(ClientCommand command, Attempt attempt, KvResult result) {
        return attempt.reply()
                .flatMap(reply -> ClientSpecification.result(command.command().getOperation(), reply))
                .equals(Optional.of(result));
    }

    /** 2B 18 and 19: compares a result with the replies that the client had received. */
    void judgeResult(ClientCommand command) {
        KvResult result = command.result().orElseThrow();
        Text name = command.name();
        if (result instanceof KvResult.GaveUp gaveUp) {
            long latency = command.latencyMicros();
            boolean isRetryUseless = command.attempts().stream()
                    .anyMatch(attempt -> attempt.reply()
                            .filter(reply -> reactionTo(attempt, reply) == Reaction.GIVE_UP)
                            .isPresent());
            require(
                    isRetryUseless || latency >= deadline - DEADLINE_TOLERANCE,
                    LIVENESS,
                    () -> Text.of(
                            "kv-spec.client-gives-up-early", name, latency / MILLI, deadline / MILLI, gaveUp.reason()));
            require(
                    !gaveUp.reason().isBlank(),
                    PROTOCOL,
                    LIVENESS,
                    () -> Text.of("kv-spec.client-gives-no-reason", name));
            // an attempt that began while the bucket had a group needs time to end, plus two backoffs
            long sinceMicros =
                    command.startMicros() + (command.attempts().isEmpty() ? 0 : latency - 3 * attemptTimeout);
            String required = cluster.requiredReason(command.command(), sinceMicros);
            require(
                    isRetryUseless || gaveUp.reason().contains(required),
                    PROTOCOL,
                    LIVENESS,
                    () -> Text.of("kv-spec.client-gives-wrong-reason", name, gaveUp.reason(), required));
            return;
        }
        require(
                command.attempts().stream().anyMatch(attempt -> isResultOf(command, attempt, result)),
                LINEARIZABILITY,
                () -> Text.of("kv-spec.client-invents-result", name, ClientCommand.describe(result)));
    }

    // ==== Progress ===================================================================================================

    /** Checks that the client has done in time what it must do. */
    void checkProgress() {
        long now = simulation.nowMicros();
        if (cluster.countConfigsSince(expectedSince) > 0) {
            expectedServer = Optional.empty();
        }
        Efficiency.require(
                expectedServer.isEmpty() || now <= expectedSince + IMMEDIATELY,
                RPC_BUDGET,
                () -> Text.of("kv-spec.client-ignores-hint", expectedServer.orElseThrow(), IMMEDIATELY / MILLI));
        pendingCommand().ifPresent(command -> checkProgress(command, now));
    }

    private void checkProgress(ClientCommand command, long now) {
        long groupKnownSince = cluster.groupKnownSinceMicros(command.command());
        lastActivity = Math.max(lastActivity, groupKnownSince); // waiting for a configuration is not idle time
        Text name = command.name();
        long age = now - command.startMicros();
        require(
                age <= deadline + DEADLINE_TOLERANCE,
                LIVENESS,
                () -> Text.of("kv-spec.client-misses-deadline", name, deadline / MILLI, age / MILLI, beginEvent));
        long idle = now - lastActivity;
        Attempt last = command.lastAttempt().orElse(null);
        if (last == null) {
            // 4A 14: a client that has waited for a configuration may first finish its pause
            boolean hasWaited = groupKnownSince > command.startMicros() + backoff;
            // 2B 14: a client may also keep the backoff between two commands
            long limit = hasWaited ? cluster.maxPauseMicros() + IMMEDIATELY : backoff + cluster.startDelayMicros();
            require(
                    idle <= limit,
                    LIVENESS,
                    () -> Text.of("kv-spec.client-does-not-begin", name, idle / MILLI, beginEvent));
            return;
        }
        Optional<ErrorCode> error = last.reply().map(KvReply::getError);
        last.reply().filter(reply -> isAnsweredInTime(last)).ifPresent(reply -> {
            Reaction reaction = reactionTo(last, reply);
            require(
                    idle <= IMMEDIATELY || (reaction != Reaction.REPORT_RESULT && reaction != Reaction.GIVE_UP),
                    LIVENESS,
                    () -> Text.of(
                            "kv-spec.client-withholds-result", name, last.server(), error.get(), IMMEDIATELY / MILLI));
        });
        if (cluster.areConfigServersDown() && error.equals(Optional.of(ErrorCode.WRONG_GROUP))) {
            lastActivity = now; // waiting for the config servers does not count as idle time
            return;
        }
        // 2B 17: the pauses may grow, but not without a limit
        long pause =
                attemptsWithoutResult > 1 || cluster.mayPauseLongAtFirst() ? cluster.maxPauseMicros() + IMMEDIATELY : 0;
        require(
                idle <= attemptTimeout + Math.max(attemptTimeout, pause),
                LIVENESS,
                () -> Text.of("kv-spec.client-does-not-retry", name, idle / MILLI, attemptTimeout / MILLI));
    }
}
