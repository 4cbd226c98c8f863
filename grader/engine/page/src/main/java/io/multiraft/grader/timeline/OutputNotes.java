// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.protobuf.ByteString;
import io.multiraft.grader.code.EventCode.Kind;
import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.service.State;
import io.multiraft.storage.Durability;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;

/** Describes messages, writes and timers in a few words, which stand beside the line that has caused them. */
final class OutputNotes {
    private static final int MAX_OPERATIONS = 4;

    private record RequestKey(Address node, long id) {}

    private final ProtocolText protocol = new ProtocolText(Language.current());
    private final StorageDescription storage;
    private final Map<RequestKey, Message> requests = new HashMap<>();

    OutputNotes(StorageDescription storage) {
        this.storage = storage;
    }

    /** Remembers a request, because the effect of a reply does not say what it replies to. */
    void beforeHandler(SimNode node, NodeEvent event, Message message) {
        if (event instanceof NodeEvent.Request request) {
            requests.put(new RequestKey(node.address(), request.requestId()), message);
        }
    }

    /** Empty if the arrival of the request was not recorded. */
    Optional<Message> requestOf(SimNode node, NodeEffect.Reply reply) {
        return Optional.ofNullable(requests.get(new RequestKey(node.address(), reply.requestId())));
    }

    /** Empty for an effect that only the grader sees. */
    Optional<PendingNote> of(SimNode node, Recording.Output output) {
        NodeEffect effect = output.effect();
        return switch (effect) {
            case NodeEffect.Call call -> note(output, Kind.MESSAGE, () -> describe(call));
            case NodeEffect.Reply reply ->
                requestOf(node, reply).flatMap(request -> note(output, Kind.MESSAGE, () -> describe(reply, request)));
            case NodeEffect.Write write
            when !write.batch().operations().isEmpty() -> note(output, Kind.WRITE, () -> describe(write));
            case NodeEffect.SetTimer timer ->
                note(
                        output,
                        Kind.TIMER,
                        () -> Text.format("code.sets-timer", timer.name(), timer.delayMicros() / 1_000));
            case NodeEffect.CancelTimer timer ->
                note(output, Kind.TIMER, () -> Text.format("code.cancels-timer", timer.name()));
            default -> Optional.empty();
        };
    }

    /** The writes to the state of a service that do not reach the storage at once, as in a batch or a direct call. */
    static List<PendingNote> ofStateWrites(Recording recording) {
        List<PendingNote> notes = new ArrayList<>();
        for (Recording.ObjectChange change : recording.changes()) {
            if (change.field() == null
                    && change.target() instanceof State
                    && change.value() instanceof ByteString key
                    && !hasWriteAt(change.place(), recording)) {
                notes.add(new PendingNote(
                        change.place(),
                        Kind.WRITE,
                        () -> Text.format("code.writes-state", StorageDescription.key(key)),
                        null));
            }
        }
        return notes;
    }

    private static boolean hasWriteAt(Recording.CallLine place, Recording recording) {
        return recording.outputs().stream()
                .anyMatch(output -> output.effect() instanceof NodeEffect.Write && place.equals(output.place()));
    }

    private static Optional<PendingNote> note(Recording.Output output, Kind kind, Supplier<String> words) {
        ByteString payload = output.effect() instanceof NodeEffect.Call call
                ? call.payload()
                : output.effect() instanceof NodeEffect.Reply reply ? reply.payload() : null;
        return Optional.of(new PendingNote(output.place(), kind, words, null, payload));
    }

    private String describe(NodeEffect.Call call) {
        String method = call.method().substring(call.method().lastIndexOf('/') + 1);
        return Text.format(
                "code.sends", method, call.to(), content(call.method(), /* isReply= */ false, call.payload()));
    }

    private String describe(NodeEffect.Reply reply, Message request) {
        return Text.format("code.replies", request.from(), contentOfReply(request, reply.payload()));
    }

    private String contentOfReply(Message request, ByteString payload) {
        if (protocol.transactionIn(request).isPresent()) {
            Optional<KvReply> reply = CommandText.parse(KvReply.parser(), payload);
            if (reply.isPresent()) {
                return TxnRequestText.of(reply.get(), Language.current());
            }
        }
        return content(request.method(), /* isReply= */ true, payload);
    }

    private String content(String method, boolean isReply, ByteString payload) {
        return protocol.parse(method, isReply, payload)
                .map(message -> FieldText.of(message, Language.current()))
                .orElse("");
    }

    private String describe(NodeEffect.Write write) {
        List<WriteBatch.Operation> operations = write.batch().operations();
        StringJoiner records = new StringJoiner("; ", "", operations.size() > MAX_OPERATIONS ? "; …" : "");
        operations.stream().limit(MAX_OPERATIONS).map(storage::inLabel).forEach(records::add);
        String words = Text.format("code.writes", records.toString());
        return write.durability() == Durability.RELAXED ? Text.format("page.relaxed", words) : words;
    }
}
