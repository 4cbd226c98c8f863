// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.listing.rpc.KeyAndValue;
import io.multiraft.grader.listing.rpc.Page;
import io.multiraft.grader.listing.rpc.PageRequest;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.load.ForwardingApplication;
import io.multiraft.host.storage.StorageException;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Wraps the store of lab 2, and answers a Get that carries a {@link PageRequest} with a page of the state. All other
 * layers see an ordinary Get. They therefore route it, make it linearizable, and pass the state of its bucket.
 */
public final class ListingStore extends ForwardingApplication<KvCommand> {
    /** Precedes the request in the value of the Get. */
    static final ByteString MARKER = ByteString.copyFromUtf8("\0multiraft.listing.PageRequest\0");

    /** A page is read in one event, which must be much shorter than an election timeout. */
    private static final int MAX_PAGE_RECORDS = 1_000;

    private static final int MAX_PAGE_BYTES = 256 << 10;

    private final Supplier<Optional<KeyLayout>> layout;

    private ListingStore(KvStoreFactory factory, KvLimits limits) {
        super(factory.create(limits));
        this.layout = Suppliers.memoize(() -> KeyLayout.of(factory, limits));
    }

    /** Creates the stores of {@code factory}, with the ability to list their keys. */
    public static KvStoreFactory around(KvStoreFactory factory) {
        return limits -> new ListingStore(factory, limits);
    }

    /** A Get may go through the log. A page is then not recorded, because it would stay in the session forever. */
    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        return asksForPage(command)
                ? ExecutionResult.notRecorded(
                        reply(command, state, get -> super.execute(get, state).reply()))
                : super.execute(command, state);
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        return asksForPage(command) ? reply(command, state, get -> super.read(get, state)) : super.read(command, state);
    }

    private static boolean asksForPage(KvCommand command) {
        return command.getOperation() == Operation.GET && command.getValue().startsWith(MARKER);
    }

    private ByteString reply(KvCommand command, StateReader state, Function<KvCommand, ByteString> get) {
        KvReply.Builder reply = KvReply.newBuilder();
        try {
            PageRequest request = PageRequest.parseFrom(command.getValue().substring(MARKER.size()));
            reply.setValue(pageOrProblem(request, state, get)
                    .setNonce(request.getNonce())
                    .build()
                    .toByteString());
        } catch (InvalidProtocolBufferException e) {
            reply.setError(ErrorCode.BAD_COMMAND);
        }
        return reply.build().toByteString();
    }

    /** No lab requires code to support this use, so an exception must not stop the server. A failing disk still does. */
    private Page.Builder pageOrProblem(PageRequest request, StateReader state, Function<KvCommand, ByteString> get) {
        try (Cursor records = state.scan(request.getCursor(), ByteString.EMPTY)) {
            Optional<KeyLayout> known = layout.get();
            return known.isPresent() ? page(known.get(), records, request.getWithValues(), get) : unknownLayout();
        } catch (StorageException e) {
            throw e;
        } catch (RuntimeException | InvalidProtocolBufferException e) {
            return Page.newBuilder().setException(e.toString() + CodeUnderTest.place(List.of(e.getStackTrace())));
        }
    }

    /** Every record must be accounted for. The values come from the store, which may have encoded them. */
    private static Page.Builder page(
            KeyLayout layout, Cursor records, boolean withValues, Function<KvCommand, ByteString> get)
            throws InvalidProtocolBufferException {
        Page.Builder page = Page.newBuilder();
        long bytes = 0;
        for (int count = 0; records.hasNext(); count++) {
            ByteString name = records.next().key();
            if (count == MAX_PAGE_RECORDS || bytes >= MAX_PAGE_BYTES) {
                return page.setNextCursor(name);
            } else if (layout.ownRecords().contains(name)) {
                continue;
            }
            Optional<ByteString> key = layout.keyOf(name);
            if (key.isEmpty()) {
                return unknownLayout();
            }
            KvReply found =
                    KvReply.parseFrom(get.apply(KvCommands.command(Operation.GET, key.get(), ByteString.EMPTY)));
            if (found.getError() == ErrorCode.OK) {
                page.addEntries(KeyAndValue.newBuilder()
                        .setKey(key.get())
                        .setValue(withValues ? found.getValue() : ByteString.EMPTY));
                bytes += name.size() + found.getValue().size();
            } else if (found.getError() != ErrorCode.NO_SUCH_KEY || !layout.keepsTombstones()) {
                return unknownLayout();
            }
        }
        return page.setDone(true);
    }

    private static Page.Builder unknownLayout() {
        return Page.newBuilder().setUnknownLayout(true);
    }
}
