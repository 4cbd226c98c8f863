// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.raft.ProposalChecker;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.TxnWords;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.sim.ManualControl;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Performs the actions that give a command to a client, or to a server of lab 1. */
final class Commands {
    private static final Pattern KEY_OR_VALUE = Pattern.compile("[^\\p{Cc}\\p{Cs}\\x{FFFD}]{1,100}");
    private static final int MAX_SHOWN = 3;

    private final Simulation simulation;
    private final ManualControl control;
    private final Nodes nodes;
    private final ActionRecorder recorder;
    private final Optional<ClientHistory> history;
    private final Set<List<String>> written = new HashSet<>();
    private final Multiset<ByteString> accepted = HashMultiset.create();
    private final ListMultimap<SimNode, String> sent = ArrayListMultimap.create();

    /** Transactions and plain commands have the numbers that the check of their history gives them. */
    private long callCount;

    /** Without a {@code history}, results are not judged: a randomized run has had commands that it would not know. */
    Commands(
            Simulation simulation,
            ManualControl control,
            Nodes nodes,
            ActionRecorder recorder,
            Optional<ClientHistory> history) {
        this.simulation = simulation;
        this.control = control;
        this.nodes = nodes;
        this.recorder = recorder;
        this.history = history;
        this.callCount = recorder.names().lastTransaction();
    }

    void send(Line line) {
        SimNode node = nodes.named(line, each -> nodes.commandsOf(each).contains(line.verb()));
        List<String> words = line.arguments().subList(1, line.arguments().size());
        if (!words.stream().allMatch(KEY_OR_VALUE.asMatchPredicate())) {
            throw new InvalidRunException(line.number(), Text.of("explore.invalid-value"));
        } else if (!node.isUp()) {
            throw new InapplicableActionException(Text.of("explore.is-down", node));
        } else if (recorder.awaitsResult(node)) {
            throw new InapplicableActionException(Text.of("explore.client-busy", node));
        }
        switch (line.verb()) {
            case PROPOSE -> propose(node, ByteString.copyFromUtf8(words.get(0)));
            case GET, PUT, APPEND, DELETE -> {
                KvCommand command = storeCommand(line, words);
                nodes.track(command);
                String number = nodes.kind() == SystemKind.TRANSACTIONS ? "T" + ++callCount + ": " : "";
                var check = history.map(known -> known.recordCall(numberOf(node), command, simulation::nowMicros));
                submit(node, ClientNode.EXECUTE, command, number, check);
            }
            case TXN -> transact(node, line, words);
            default -> {
                ConfigCommand command =
                        configCommand(line, words.stream().map(Long::valueOf).toList());
                var check = history.map(known -> known.recordCall(node.toString(), command));
                submit(node, ClientNode.EXECUTE, command, "", check);
            }
        }
    }

    private static int numberOf(SimNode client) {
        return Integer.parseInt(client.toString().substring(1));
    }

    private void transact(SimNode client, Line line, List<String> words) {
        Transaction transaction;
        try {
            transaction = TxnWords.parse(words);
        } catch (IllegalArgumentException e) {
            throw new InvalidRunException(
                    line.number(), Text.verbatim(e.getMessage()).capitalized().asSentence());
        }
        TxnRequest call = TxnMessages.run(transaction.operations()).toBuilder()
                .setId(++callCount)
                .build();
        var check = history.map(known -> known.recordCall(numberOf(client), transaction, simulation::nowMicros));
        submit(client, TransactionalClient.TASK, call, "", check);
    }

    private void propose(SimNode server, ByteString command) {
        nodes.proposals().ifPresent(checker -> checker.recordProposed(command));
        Consumer<RaftHarness.ProposedEntry> onAccepted = entry -> {
            accepted.add(command);
            recorder.noteEntry(entry.index(), entry.term(), command);
            nodes.proposals().ifPresent(checker -> checker.recordAccepted(command, entry.index()));
        };
        control.perform(() -> simulation.submit(
                server.address(),
                RaftHarness.PROPOSE,
                command,
                result -> RaftHarness.decodeProposedEntry(result).ifPresent(onAccepted)));
    }

    /** Checks that Raft applies each command where it has accepted it, as long as all commands are different. */
    void checkProposals() {
        if (accepted.size() == accepted.elementSet().size()) {
            nodes.proposals().ifPresent(ProposalChecker::checkAppliedCommands);
        }
    }

    /** The oracles recognise a write by its value. */
    private KvCommand storeCommand(Line line, List<String> words) {
        if (words.size() == 2 && !written.add(words)) {
            throw new InvalidRunException(line.number(), Text.of("explore.repeated-value", words.get(1)));
        }
        return KvCommands.command(
                Operation.valueOf(line.verb().name()),
                words.get(0),
                line.optional(2).orElse(""));
    }

    private ConfigCommand configCommand(Line line, List<Long> numbers) {
        return switch (line.verb()) {
            case JOIN -> ConfigCommands.join(Maps.toMap(numbers, gid -> serversOf(line, gid)));
            case LEAVE -> ConfigCommands.leave(numbers);
            case MOVE -> ConfigCommands.move(numbers.get(0).intValue(), numbers.get(1));
            default -> ConfigCommands.query(numbers.isEmpty() ? ConfigCommands.LATEST : numbers.get(0));
        };
    }

    private List<Address> serversOf(Line line, long gid) {
        List<Address> servers =
                nodes.kind() == SystemKind.CONFIG ? List.of(new Address("g" + gid + "-1")) : nodes.serversOf("g" + gid);
        if (servers.isEmpty()) {
            throw new InvalidRunException(line.number(), Text.of("explore.no-such-group", gid));
        }
        return servers;
    }

    /** Gives {@code request} to a client. Its name is shown after {@code prefix}, and {@code check} gets its result. */
    private void submit(SimNode client, String task, Message request, String prefix, Optional<Consumer<Object>> check) {
        String command = prefix + recorder.names().command(request) + " → ";
        List<String> commands = sent.get(client);
        commands.add(command + "…");
        recorder.awaitResult(client, result -> {
            commands.set(commands.size() - 1, command + RunNames.result(result));
            check.ifPresent(each -> each.accept(result));
            return commands.getLast();
        });
        control.perform(() -> simulation.submit(client.address(), task, request.toByteString(), result -> {}));
    }

    /** The last commands of a client, with their results. An ellipsis stands for the earlier ones. */
    List<String> sentBy(SimNode client) {
        List<String> commands = sent.get(client);
        return commands.size() <= MAX_SHOWN
                ? List.copyOf(commands)
                : Stream.concat(Stream.of("…"), commands.stream().skip(commands.size() - MAX_SHOWN))
                        .toList();
    }
}
