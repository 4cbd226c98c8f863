// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.google.common.base.Ascii;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.record.LoggedCommand;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Names commands by what they carry, such as {@code put k v1} or {@code PREPARE T1}. It learns the clients, keys and
 * transactions of a run from its requests, whose formats are the same in all implementations.
 */
public final class RunNames {
    private static final int MAX_KEYS = 48;
    private static final int MAX_RECENT = 64;
    private static final int MAX_SEARCHED_BYTES = 4_096;
    private static final int SUFFIX_BYTES = 16;
    private static final String NO_OP = "no-op";

    /** A shorter encoding could be in an entry by chance. */
    private static final int MIN_SEARCHED_BYTES = 3;

    /**
     * A client with the highest sequence number that it has used.
     *
     * @param sharesName whether an earlier client ID has the same name, for example before a restart
     */
    record Client(String name, long sequence, boolean isCoordinator, boolean sharesName) {}

    private final Map<Long, Client> clients = new LinkedHashMap<>();
    private final Map<String, Long> firstClientIds = new HashMap<>();

    /** For the first keys of the run, the ends of the values that were written to them. */
    private final SetMultimap<ByteString, ByteString> written = LinkedHashMultimap.create();

    /** The same for their beginnings. */
    private final SetMultimap<ByteString, ByteString> beginnings = LinkedHashMultimap.create();

    /** The latest commands, chunks and configurations on the network. */
    private final Set<Message> recent = new LinkedHashSet<>();

    private final Map<ByteString, String> keyNames = new HashMap<>();
    private final Multiset<String> wordsOfKeys = HashMultiset.create();
    private final Map<Address, String> currentTransactions = new HashMap<>();
    private final Map<Long, String> attempts = new HashMap<>();
    private final Map<Long, String> transactionsOfAttempts = new HashMap<>();
    private final Multiset<String> attemptCounts = HashMultiset.create();
    private long lastTransaction;
    private int bucketCount;

    /** The number of buckets in the configurations of the run; 0 if none was sent. */
    public int bucketCount() {
        return bucketCount;
    }

    /** Learns from a request or a reply that {@code sender} sends. */
    public void observe(Address sender, MessageLite content) {
        if (content instanceof KvRequest request) {
            observe(sender, request.getClientId(), request.getSequence(), request.getCommand());
        } else if (content instanceof ShardRequest request) {
            observe(sender, request.getClientId(), request.getSequence(), request.getCommand());
        } else if (content instanceof ConfigRequest request
                && !request.getCommand().hasQuery()) {
            observe(sender, request.getClientId(), request.getSequence(), request.getCommand());
        } else if (content instanceof ConfigReply reply && reply.hasConfig()) {
            remember(reply.getConfig());
            bucketCount = reply.getConfig().getBucketsCount();
        }
        chunkIn(content).ifPresent(this::observeChunk);
    }

    private void observeChunk(Chunk chunk) {
        remember(chunk);
        for (KeyValue record : chunk.getRecordsList()) {
            if (!TxnFacts.isLockOrRecord(record.getKey())) {
                noteWrite(record.getKey(), record.getValue());
            }
        }
    }

    static Optional<Chunk> chunkIn(MessageLite content) {
        if (content instanceof PullReply reply && reply.hasChunk()) {
            return Optional.of(reply.getChunk());
        } else if (content instanceof PushRequest request) {
            return Optional.of(request.getChunk());
        }
        return Optional.empty();
    }

    private void observe(Address sender, long clientId, long sequence, Message command) {
        Optional<TxnRequest> transaction = TxnRequestText.requestIn(command);
        // a test can play several clients at one address
        String name = sender.text().equals("client") ? Text.format("page.client", clientId) : sender.text();
        boolean sharesName = firstClientIds.computeIfAbsent(name, first -> clientId) != clientId;
        clients.merge(
                clientId,
                new Client(name, sequence, transaction.isPresent(), sharesName),
                (old, next) -> old.sequence > sequence ? old : next);
        remember(command);
        if (transaction.isPresent()) {
            observeAttempt(sender, transaction.get());
        } else if (command instanceof KvCommand plain) {
            noteWrite(plain);
        }
    }

    private static boolean hasValue(KvCommand command) {
        return command.getOperation() == Operation.PUT || command.getOperation() == Operation.APPEND;
    }

    private void observeAttempt(Address sender, TxnRequest request) {
        for (TxnOperation operation : request.getOperationsList()) {
            if (operation.hasValue()) {
                noteWrite(operation.getKey(), operation.getValue());
            }
        }
        String transaction = currentTransactions.get(sender);
        if (transaction != null && request.getType() != TxnRequest.Type.RUN && !attempts.containsKey(request.getId())) {
            transactionsOfAttempts.put(request.getId(), transaction);
            attempts.put(request.getId(), TxnRequestText.nameOfAttempt(transaction, attemptCounts.add(transaction, 1)));
        }
    }

    /** Learns that {@code client} begins a command. The id of a transaction's call is its number in the history. */
    public void observe(Address client, ClientEvent event) {
        if (event instanceof ClientEvent.Called call && call.command() instanceof TxnRequest request) {
            currentTransactions.put(client, TxnText.name(request.getId()));
            lastTransaction = request.getId();
        }
    }

    /** The number of the latest transaction; 0 if there is none. */
    public long lastTransaction() {
        return lastTransaction;
    }

    private void noteWrite(KvCommand command) {
        if (hasValue(command)) {
            noteWrite(command.getKey(), command.getValue());
        }
    }

    private void noteWrite(ByteString key, ByteString value) {
        if (written.containsKey(key) || written.keySet().size() < MAX_KEYS) {
            written.put(key, value.substring(Math.max(0, value.size() - SUFFIX_BYTES)));
            beginnings.put(key, value.substring(0, Math.min(value.size(), SUFFIX_BYTES)));
        }
    }

    private void remember(Message content) {
        if (content.getSerializedSize() <= MAX_SEARCHED_BYTES && recent.add(content) && recent.size() > MAX_RECENT) {
            recent.remove(recent.iterator().next());
        }
    }

    Set<ByteString> keys() {
        return written.keySet();
    }

    /** Whether a stored {@code value} begins and ends with something written to {@code key}, so that it is not encoded. */
    boolean consistsOfWrites(ByteString key, ByteString value) {
        return couldBeValue(key, value)
                && beginnings.get(key).stream()
                        .anyMatch(beginning -> !beginning.isEmpty() && value.startsWith(beginning));
    }

    /** Whether {@code value} ends with something that was written to {@code key}. */
    boolean couldBeValue(ByteString key, ByteString value) {
        return written.get(key).stream().anyMatch(end -> end.isEmpty() ? value.isEmpty() : value.endsWith(end));
    }

    Map<Long, Client> clients() {
        return clients;
    }

    /** The name of the attempt with this id: {@code T1}, or {@code T1.2} for the second attempt of that transaction. */
    public String attempt(long id) {
        return attempts.getOrDefault(id, "(" + id + ")");
    }

    /** Whether the attempt with this id belongs to one of the {@code transactions}. */
    public boolean isAttemptOf(long id, Set<String> transactions) {
        return transactionsOfAttempts.containsKey(id) && transactions.contains(transactionsOfAttempts.get(id));
    }

    /** The name of a key. Long or binary keys can look the same, so the later ones get a number. */
    public String key(ByteString key) {
        return keyNames.computeIfAbsent(key, _ -> {
            String word = word(key);
            int earlier = wordsOfKeys.add(word, 1);
            return earlier == 0 ? word : word + " (" + (earlier + 1) + ")";
        });
    }

    String keyWithValue(ByteString key, ByteString value) {
        return key(key) + " = " + quoted(value);
    }

    /** A key or a value, in quotes only if it needs them. */
    public static String word(ByteString bytes) {
        return TxnText.key(bytes).shown();
    }

    static String quoted(ByteString value) {
        return TxnText.value(Optional.of(value)).shown();
    }

    /** Names a command of any lab, a chunk or a configuration. */
    public String command(Message command) {
        Optional<TxnRequest> transaction = TxnRequestText.requestIn(command);
        if (command instanceof TxnRequest call) {
            return TxnText.name(call.getId()) + ": "
                    + TxnText.of(call.getOperationsList()).shown();
        } else if (transaction.isPresent()) {
            return TxnRequestText.nameOf(
                    transaction.get(), attempt(transaction.get().getId()));
        } else if (command instanceof KvCommand plain) {
            return Ascii.toLowerCase(plain.getOperation().name()) + " " + key(plain.getKey())
                    + (hasValue(plain) ? " " + word(plain.getValue()) : "");
        } else if (command instanceof ConfigCommand change) {
            return ConfigFacts.nameOf(change);
        } else if (command instanceof ConfigRecord config) {
            return Text.format("describe.configuration", config.getVersion());
        } else if (command instanceof Chunk chunk) {
            return nameOf(chunk);
        }
        return command instanceof GroupCommand group ? ofGroup(group) : FieldText.of(command, Language.current());
    }

    private static String nameOf(Chunk chunk) {
        if (chunk.getCursor().isEmpty()) {
            return Text.format(chunk.getDone() ? "describe.data-of-bucket" : "describe.first-chunk", chunk.getBucket());
        }
        return Text.format(chunk.getDone() ? "describe.last-chunk" : "describe.next-chunk", chunk.getBucket());
    }

    private String ofGroup(GroupCommand command) {
        return switch (command.getCommandCase()) {
            case CLIENT -> {
                noteWrite(command.getClient()); // a test can put a command into the log without any message
                yield command(command.getClient());
            }
            case CONFIG -> command(command.getConfig());
            case INSTALL -> command(command.getInstall());
            case DELETE ->
                Text.format(
                        "describe.request-for-bucket",
                        "Delete",
                        command.getDelete().getBucket());
            case CONFIRM_DELETION ->
                Text.format(
                        "describe.confirmed-deletion",
                        command.getConfirmDeletion().getBucket());
            case NO_OP, COMMAND_NOT_SET -> NO_OP;
        };
    }

    /** For example {@code c1 #2}; empty for a request of a transaction, which has a name of its own. */
    String session(long clientId, long sequence) {
        Client client = clients.get(clientId);
        return client == null || client.isCoordinator || sequence == 0 ? "" : client.name + " #" + sequence;
    }

    /**
     * Names a log entry. If it has a format of the student's own, it is named by the commands that it contains.
     *
     * @param isOfGroup whether it belongs to a group of lab 4
     */
    public String entry(ByteString entry, boolean isOfGroup) {
        if (hasNoService(isOfGroup)) {
            return entry.isEmpty() ? NO_OP : word(entry);
        }
        Optional<LoggedCommand> logged = loggedIn(entry);
        ByteString command = logged.isPresent() ? logged.get().getCommand() : entry;
        List<String> parts =
                contentOf(entry, isOfGroup).stream().map(this::command).toList();
        String name = command.isEmpty() ? NO_OP : parts.isEmpty() ? word(entry) : String.join(", ", parts);
        if (logged.isEmpty()) {
            return name;
        }
        return Label.join(name, session(logged.get().getClientId(), logged.get().getSequence()));
    }

    /** Whether a log entry of a service has no command. */
    public static boolean isNoOp(ByteString entry, boolean isOfGroup) {
        ByteString command = loggedIn(entry).map(LoggedCommand::getCommand).orElse(entry);
        if (command.isEmpty()) {
            return true;
        }
        Optional<GroupCommand> ofGroup = CommandText.parse(GroupCommand.parser(), command);
        return isOfGroup && ofGroup.isPresent() && ofGroup.get().hasNoOp();
    }

    private static Optional<LoggedCommand> loggedIn(ByteString entry) {
        return CommandText.parse(LoggedCommand.parser(), entry).filter(LoggedCommand::hasCommand);
    }

    private boolean hasNoService(boolean isOfGroup) {
        return recent.isEmpty() && clients.isEmpty() && !isOfGroup;
    }

    /** The commands, chunks and configurations in a log entry, as far as they can be recognised. */
    public List<Message> contentOf(ByteString entry, boolean isOfGroup) {
        if (hasNoService(isOfGroup)) {
            return List.of();
        }
        ByteString bytes = loggedIn(entry).map(LoggedCommand::getCommand).orElse(entry);
        if (bytes.isEmpty()) {
            return List.of();
        }
        if (isOfGroup) {
            Optional<GroupCommand> ofGroup = CommandText.parse(GroupCommand.parser(), bytes);
            if (ofGroup.isPresent()) {
                return List.of(ofGroup.get());
            }
        }
        Optional<KvCommand> plain = CommandText.parse(KvCommand.parser(), bytes);
        if (plain.isPresent() && written.containsKey(plain.get().getKey())) {
            return List.of(plain.get());
        }
        return containedIn(bytes);
    }

    private List<Message> containedIn(ByteString entry) {
        String rest = entry.substring(0, Math.min(entry.size(), 2 * MAX_SEARCHED_BYTES))
                .toString(StandardCharsets.ISO_8859_1);
        SortedMap<Integer, Message> found = new TreeMap<>();
        // the longest first, because the encoding of "get k" is a part of that of "put k v"
        for (Message each : recent.stream()
                .sorted(Comparator.comparing(Message::getSerializedSize).reversed())
                .toList()) {
            String bytes = each.toByteString().toString(StandardCharsets.ISO_8859_1);
            if (bytes.length() >= MIN_SEARCHED_BYTES && rest.contains(bytes)) {
                found.put(rest.indexOf(bytes), each);
                rest = rest.replace(bytes, "…".repeat(bytes.length()));
            }
        }
        return List.copyOf(found.values());
    }

    /** The command of a client, with its result if it has returned. */
    public String describe(ClientEvent event) {
        return event instanceof ClientEvent.Returned returned
                ? describe(returned.call()) + " → " + result(returned.result())
                : command(((ClientEvent.Called) event).command());
    }

    /** Describes what a client returns. */
    public static String result(Object result) {
        if (result instanceof ConfigResult.Found found) {
            return Text.format("result.version", found.config().version());
        }
        return result instanceof KvResult.Found found
                ? quoted(found.value())
                : ResultText.of(result).shown();
    }
}
