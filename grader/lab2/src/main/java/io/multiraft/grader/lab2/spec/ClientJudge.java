// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.spec.ClientCommand.Attempt;
import io.multiraft.grader.lab2.spec.ClientSpecification.Reaction;
import io.multiraft.grader.lab2.spec.ScriptedCluster.Group;
import io.multiraft.grader.sim.CallbackFailure;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the client under test, {@code c1}, with {@link ClientSpecification}: each request that it sends, each result
 * that it reports, and how long it takes.
 *
 * <p>The rules leave some things open: the first server, the server after a TIMEOUT, whether a late reply to an earlier
 * attempt counts, and the exact times. A finding names only the rules of the {@link TestedClient}.
 */
final class ClientJudge implements Observer {

    private static final Limit REQUESTS_PER_BACKOFF = new Limit("2B.17", 2);

    /** So many attempts in a row without a reply must go to {@link #MIN_SERVERS_TRIED} servers. */
    private static final Limit SILENT_ATTEMPTS = new Limit("2B.15", 3);

    private static final Limit MIN_SERVERS_TRIED = new Limit("2B.15", 2);

    /** A client of lab 4 must have queried the configuration after this many timeouts in a row. */
    private static final int MAX_TIMEOUTS_WITHOUT_QUERY = 4;

    /** A client that chooses at random tries each server within this many attempts per server, almost certainly. */
    private static final int RANDOM_ATTEMPTS_PER_SERVER = 20;

    private final Simulation simulation;
    private final ScriptedCluster cluster;
    private final TestedClient client;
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

    /** Whether the last reply that the client has received belongs to a command that had already ended. */
    private boolean isLastReplyLate;

    ClientJudge(Simulation simulation, ScriptedCluster cluster, KvClientOptions options) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.client = cluster.client();
        this.attemptTimeout = micros(options.attemptTimeout());
        this.backoff = micros(options.backoff());
        this.deadline = micros(options.deadline());
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }

    private void require(boolean holds, Property property, Supplier<Text> facts) {
        Violation.require(holds, property, () -> client.withOwnRules(facts.get()));
    }

    private void requireEfficiency(boolean holds, Supplier<Text> facts) {
        Efficiency.require(holds, RPC_BUDGET, () -> client.withOwnRules(facts.get()));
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
        Optional<ClientCommand> given = commandOf(request);
        require(
                given.isPresent(),
                PROTOCOL,
                () -> Text.of("kv-spec.client-invents-command", ScriptedClients.describe(request.getCommand())));
        ClientCommand command = given.orElseThrow();
        Attempt attempt = new Attempt(message, request.getSequence(), totalConfigCount());
        if (command.hasCompletedOnTimer(simulation.nowMicros())) {
            // a client that handles several replies or timeouts at once may have sent this before it had the result
            command.attempts().add(attempt);
            return;
        }
        checkOrder(command);
        checkNumbers(command, request);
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
                .or(() -> equal.reversed().stream().findFirst());
    }

    /** How many configurations the client has received since the start of the run. */
    private long totalConfigCount() {
        return cluster.countConfigsSince(0);
    }

    /** 2B.14: one command at a time, in order. */
    private void checkOrder(ClientCommand command) {
        Optional<Text> result = command.result().map(ClientCommand::describe);
        require(
                result.isEmpty(),
                RPC_BUDGET,
                () -> Text.of("kv-spec.client-sends-after-result", command.name(), result.orElseThrow()));
        ClientCommand current = pendingCommand().orElseThrow();
        require(
                command == current,
                EXACTLY_ONCE,
                () -> Text.of("kv-spec.client-out-of-order", command.name(), current.name()));
    }

    /** 2B.12 and 2B.13: the client id stays the same, and only a new command gets a new, higher sequence number. */
    private void checkNumbers(ClientCommand command, KvRequest request) {
        Text name = command.name();
        long id = request.getClientId();
        long firstId = clientId.orElse(id);
        require(
                id == firstId,
                EXACTLY_ONCE,
                () -> Text.of("kv-spec.client-changes-id", name, id, firstId)
                        .breaking(command.attempts().isEmpty() ? "2B.12" : "2B.13", "4A.10"));
        clientId = Optional.of(id);
        long sequence = request.getSequence();
        command.lastAttempt()
                .ifPresent(last -> require(
                        last.sequence() == sequence,
                        EXACTLY_ONCE,
                        () -> Text.of(
                                "kv-spec.client-changes-sequence",
                                name,
                                sequence,
                                last.sequence(),
                                last.request().sentEvent())));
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

    /** 4A.12: a command goes to the group that owns the bucket in the newest configuration that the client has. */
    private void checkGroup(ClientCommand command, Attempt attempt) {
        require(cluster.permits(command.command(), attempt.server()), PROTOCOL, () -> {
            long gid = cluster.groupOf(attempt.server()).gid();
            Text owner =
                    cluster.groupFor(command.command()).map(Group::describe).orElse(Text.of("kv-spec.no-group"));
            return Text.of("kv-spec.client-wrong-group", command.name(), attempt.server(), gid, owner);
        });
    }

    /** 2B.16 and 4A.13: the next command for a group goes first to the server that has returned the last result. */
    private void checkFirstServer(ClientCommand command, Attempt attempt) {
        Group receiver = cluster.groupOf(attempt.server());
        long gid = receiver.gid();
        String last = Optional.ofNullable(lastServers.get(gid))
                .filter(receiver.servers()::contains)
                .orElse(attempt.server());
        requireEfficiency(
                !command.attempts().isEmpty() || last.equals(attempt.server()),
                () -> gid == 0
                        ? Text.of("kv-spec.client-forgets-leader", command.name(), attempt.server(), last)
                        : Text.of("kv-spec.client-forgets-group-leader", command.name(), attempt.server(), gid, last));
    }

    /**
     * 2B.15 and 4A.shard-client: the client must try another server after a NOT_LEADER without a useful leader hint, and in lab 4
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
                        || (error == ErrorCode.TIMEOUT && client == TestedClient.OF_LAB_4));
        require(
                uselessReply.isEmpty()
                        || isNamedAsLeader(command, attempt.server())
                        || cluster.groupOf(attempt.server()).servers().size() == 1,
                LIVENESS,
                () -> Text.of(
                        "kv-spec.client-repeats-server", command.name(), attempt.server(), uselessReply.orElseThrow()));
    }

    /**
     * 2B.16 and 2B.17, 4A.14: a request may immediately follow a hint or a newer configuration. But on average, a client
     * may send only two requests per backoff.
     */
    private void checkPace(ClientCommand command, Attempt attempt) {
        Optional<Attempt> previous = command.lastAttempt();
        if (previous.isEmpty()) {
            return;
        }
        Text name = command.name();
        long gap = attempt.sentMicros() - previous.get().sentMicros();
        requireEfficiency(
                gap >= backoff - MILLI
                        || isNamedAsLeader(command, attempt.server())
                        || totalConfigCount() > previous.get().configCount(),
                () -> Text.of("kv-spec.client-skips-backoff", name, attempt.server(), gap / MILLI, backoff / MILLI));
        List<Attempt> attempts = command.attempts();
        for (int i = 0; i < attempts.size(); i++) {
            long time = attempt.sentMicros() - attempts.get(i).sentMicros();
            long millis = (time + MILLI - 1) / MILLI;
            int count = attempts.size() + 1 - i;
            long newConfigs = cluster.countConfigsSince(attempts.get(i).sentMicros());
            long allowed = 3 + REQUESTS_PER_BACKOFF.value() * time / backoff + 2 * newConfigs;
            requireEfficiency(
                    REQUESTS_PER_BACKOFF.admits("lab2.cost.attempts", count, allowed),
                    () -> Text.of("kv-spec.client-too-many-attempts", name, count, millis, backoff / MILLI));
        }
    }

    /** 2B.15: if no server replies, the client does not stay with one of them, and leaves none out. */
    private void checkAllServersAreTried(ClientCommand command) {
        List<String> servers =
                cluster.groupOf(command.lastAttempt().orElseThrow().server()).servers();
        checkServersAreTried(
                command, servers, (int) SILENT_ATTEMPTS.value(), Math.min(MIN_SERVERS_TRIED.value(), servers.size()));
        checkServersAreTried(command, servers, RANDOM_ATTEMPTS_PER_SERVER * servers.size(), servers.size());
    }

    /** If the last {@code window} attempts have had no reply, they must have gone to {@code count} servers. */
    private void checkServersAreTried(ClientCommand command, List<String> servers, int window, long count) {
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
        isLastReplyLate = command.result().isPresent();
        if (isLastReplyLate) {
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
     * it follows another hint (2B.16).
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
        if (command.result().isPresent()) {
            throw CallbackFailure.of(client.withOwnRules(describeSecondResult(command, result)));
        }
        command.complete(result, simulation.nowMicros());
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
                .filter(attempt -> simulation.nowMicros() - attempt.repliedMicros()
                        <= client.resultDelay().value())
                .map(Attempt::server)
                .distinct()
                .toList();
        if (sources.size() == 1) { // of equal results that arrive together, the client may have used any
            lastServers.put(cluster.groupOf(sources.get(0)).gid(), sources.get(0));
        }
    }

    /** A {@code GaveUp} at the deadline shows that the deadline has outlived its command. */
    private Text describeSecondResult(ClientCommand command, KvResult second) {
        Text first = ClientCommand.describe(command.result().orElseThrow());
        Text facts = Text.of("kv-spec.client-second-result", command.name(), first, ClientCommand.describe(second));
        return second instanceof KvResult.GaveUp && simulation.nowMicros() - command.startMicros() >= deadline
                ? facts.breaking("2B.19", "4A.15")
                : facts.breaking("2B.18", "4A.17");
    }

    private static boolean isResultOf(ClientCommand command, Attempt attempt, KvResult result) {
        return attempt.reply()
                .flatMap(reply -> ClientSpecification.result(command.command().getOperation(), reply))
                .equals(Optional.of(result));
    }

    /** 2B.18 and 2B.19: compares a result with the replies that the client had received. */
    void judgeResult(ClientCommand command) {
        KvResult result = command.result().orElseThrow();
        if (result instanceof KvResult.GaveUp gaveUp) {
            judgeGivingUp(command, gaveUp.reason());
            return;
        }
        require(
                command.attempts().stream().anyMatch(attempt -> isResultOf(command, attempt, result)),
                LINEARIZABILITY,
                () -> {
                    Text facts =
                            Text.of("kv-spec.client-invents-result", command.name(), ClientCommand.describe(result));
                    return isLastReplyLate
                            ? facts.breaking("2B.18", "4A.17")
                            : facts.breaking("2B.client", "4A.shard-client");
                });
    }

    private void judgeGivingUp(ClientCommand command, String reason) {
        Text name = command.name();
        long latency = command.latencyMicros();
        boolean isRetryUseless = command.attempts().stream()
                .anyMatch(attempt -> attempt.reply()
                        .filter(reply -> reactionTo(attempt, reply) == Reaction.GIVE_UP)
                        .isPresent());
        require(
                isRetryUseless
                        || latency >= deadline - client.deadlineTolerance().value(),
                LIVENESS,
                () -> Text.of("kv-spec.client-gives-up-early", name, latency / MILLI, deadline / MILLI, reason)
                        .breaking("2B.19", routingRuleAgainstGivingUp(command)));
        Violation.require(
                !reason.isBlank(),
                PROTOCOL,
                LIVENESS,
                () -> client.withOwnRules(Text.of("kv-spec.client-gives-no-reason", name)));
        // an attempt that began while the bucket had a group needs time to end, plus two backoffs
        long sinceMicros = command.startMicros() + (command.attempts().isEmpty() ? 0 : latency - 3 * attemptTimeout);
        String required = cluster.requiredReason(command.command(), sinceMicros);
        Violation.require(
                isRetryUseless || reason.contains(required),
                PROTOCOL,
                LIVENESS,
                () -> Text.of("kv-spec.client-gives-wrong-reason", name, reason, required));
    }

    /** Lab 4 has a rule for each occasion on which a client may be tempted to give up. */
    private String routingRuleAgainstGivingUp(ClientCommand command) {
        if (cluster.groupFor(command.command()).isEmpty() && totalConfigCount() > 0) {
            return "4A.16";
        }
        return command.lastAttempt().flatMap(Attempt::reply).isPresent() ? "4A.shard-client" : "4A.15";
    }

    // ==== Progress ===================================================================================================

    /** Checks that the client has done in time what it must do. */
    void checkProgress() {
        long now = simulation.nowMicros();
        if (cluster.countConfigsSince(expectedSince) > 0) {
            expectedServer = Optional.empty();
        }
        expectedServer.ifPresent(server -> requireEfficiency(
                client.hintDelay().admits("lab2.cost.hint", now - expectedSince),
                () -> Text.of(
                        "kv-spec.client-ignores-hint",
                        server,
                        client.hintDelay().value() / MILLI)));
        pendingCommand().ifPresent(command -> checkProgress(command, now));
    }

    private void checkProgress(ClientCommand command, long now) {
        long groupKnownSince = cluster.groupKnownSinceMicros(command.command());
        lastActivity = Math.max(lastActivity, groupKnownSince); // waiting for a configuration is not idle time
        Text name = command.name();
        long age = now - command.startMicros();
        require(
                age <= deadline + client.deadlineTolerance().value(),
                LIVENESS,
                () -> Text.of("kv-spec.client-misses-deadline", name, deadline / MILLI, age / MILLI, beginEvent));
        long idle = now - lastActivity;
        long immediately = client.resultDelay().value();
        long maxPause = client.maxPause().value() + immediately;
        Attempt last = command.lastAttempt().orElse(null);
        if (last == null) {
            // 4A.14: a client that has waited for a configuration may first finish its pause
            boolean hasWaited = groupKnownSince > command.startMicros() + backoff;
            // 2B.14: a client may also keep the backoff between two commands
            long limit = hasWaited ? maxPause : backoff + client.startDelay().value();
            require(
                    idle <= limit,
                    LIVENESS,
                    () -> Text.of("kv-spec.client-does-not-begin", name, idle / MILLI, beginEvent)
                            .breaking("2B.14", cluster.areConfigServersDown() ? "4A.12" : "4A.11"));
            return;
        }
        Optional<ErrorCode> error = last.reply().map(KvReply::getError);
        last.reply().filter(reply -> isAnsweredInTime(last)).ifPresent(reply -> {
            Reaction reaction = reactionTo(last, reply);
            require(
                    idle <= immediately || (reaction != Reaction.REPORT_RESULT && reaction != Reaction.GIVE_UP),
                    LIVENESS,
                    () -> Text.of(
                                    "kv-spec.client-withholds-result",
                                    name,
                                    last.server(),
                                    error.get(),
                                    immediately / MILLI)
                            .breaking(reaction == Reaction.GIVE_UP ? "2B.client" : "2B.19", "4A.shard-client"));
        });
        if (cluster.areConfigServersDown() && error.equals(Optional.of(ErrorCode.WRONG_GROUP))) {
            lastActivity = now; // waiting for the config servers does not count as idle time
            return;
        }
        // 2B.17: the pauses may grow up to a limit; in lab 4, waiting for a configuration makes even the first one grow
        long pause = attemptsWithoutResult > 1 || client == TestedClient.OF_LAB_4 ? maxPause : 0;
        require(
                idle <= attemptTimeout + Math.max(attemptTimeout, pause),
                LIVENESS,
                () -> Text.of("kv-spec.client-does-not-retry", name, idle / MILLI, attemptTimeout / MILLI)
                        .breaking(rulesOfRetry(command)));
    }

    /** A long pause looks like a missing retry. If the client has retried before, the pause is more likely. */
    private String[] rulesOfRetry(ClientCommand command) {
        if (command.attempts().size() > 2) {
            return new String[] {"2B.17", "2B.15", "4A.14", "4A.shard-client"};
        }
        return cluster.areConfigServersDown()
                ? new String[] {"4A.12", "4A.shard-client"}
                : new String[] {"2B.15", "2B.17", "4A.shard-client", "4A.14"};
    }
}
