// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.spec.Cases;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.rpc.TxnOperation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** All short sequences of operations on a key, as one transaction, in each state of the key. */
public final class SmallTransactions {
    private static final int MAX_LENGTH = 3;

    /** A lock makes the whole transaction wait, and afterwards the key is in one of the other states. */
    private static final int MAX_LENGTH_AT_LOCK = 2;

    /** As text, the last two would be equal. */
    private static final List<ByteString> VALUES =
            List.of(ByteString.EMPTY, ByteString.fromHex("ff"), ByteString.fromHex("fe"));

    /** A transaction over two buckets has its locks when it sends its third request. */
    private static final Mishap KEEPS_LOCKS = new Mishap(Fate.DELAYED, 3);

    private static final Action GET = new Action(Kind.GET, Optional.empty());
    private static final Action DELETE = new Action(Kind.DELETE, Optional.empty());
    private static final Action PUT_EMPTY = new Action(Kind.PUT, Optional.of(VALUES.get(0)));
    private static final Action PUT_BYTE = new Action(Kind.PUT, Optional.of(VALUES.get(1)));

    /** An operation without its key. */
    private record Action(Kind kind, Optional<ByteString> value) {}

    private final List<String> keys;

    private SmallTransactions(List<String> keys) {
        this.keys = keys;
    }

    /** The scripts, the shortest first. From step 4F on, each operation is executed on a key in each of two buckets. */
    public static List<List<TxnStep>> of(TxnProfile profile) {
        return new SmallTransactions(profile == TxnProfile.ONE_BUCKET ? List.of("d0") : List.of("d0", "d1")).scripts();
    }

    private List<List<TxnStep>> scripts() {
        List<Action> actions = new ArrayList<>(List.of(GET, DELETE, new Action(Kind.EXPECT, Optional.empty())));
        for (Kind kind : List.of(Kind.PUT, Kind.APPEND, Kind.EXPECT)) {
            VALUES.forEach(value -> actions.add(new Action(kind, Optional.of(value))));
        }
        List<List<TxnStep>> scripts = new ArrayList<>();
        for (int length = 1; length <= MAX_LENGTH; length++) {
            for (List<TxnStep> state : states(keys.size() > 1 && length <= MAX_LENGTH_AT_LOCK)) {
                for (List<Action> sequence : Cases.sequences(actions, length)) {
                    scripts.add(Cases.concat(state, List.of(begin(sequence, Mishap.NONE))));
                }
            }
        }
        if (keys.size() > 1) {
            scripts.addAll(onOneKey(actions));
        }
        return scripts;
    }

    /** Plain commands and transactions in one bucket take other paths, on which they can meet locks, too. */
    private List<List<TxnStep>> onOneKey(List<Action> actions) {
        String key = keys.get(1);
        List<List<TxnStep>> scripts = new ArrayList<>();
        for (List<TxnStep> state : states(/* withLocks= */ true)) {
            for (Operation operation : List.of(Operation.GET, Operation.PUT, Operation.APPEND, Operation.DELETE)) {
                scripts.add(Cases.concat(state, List.of(new TxnStep.Command(operation, key))));
            }
            for (Action action : actions) {
                Transaction single = Transaction.EMPTY.with(action.kind(), Keys.ofText(key), action.value());
                scripts.add(Cases.concat(state, List.of(new TxnStep.Begin(single, Mishap.NONE))));
            }
        }
        return scripts;
    }

    /** The steps after which a key is missing, is empty, has a value, or is locked by a reader or a writer. */
    private List<List<TxnStep>> states(boolean withLocks) {
        TxnStep write = begin(List.of(PUT_BYTE), Mishap.NONE);
        List<List<TxnStep>> states =
                new ArrayList<>(List.of(List.of(), List.of(begin(List.of(PUT_EMPTY), Mishap.NONE)), List.of(write)));
        if (withLocks) {
            states.add(List.of(begin(List.of(GET), KEEPS_LOCKS)));
            states.add(List.of(write, begin(List.of(GET), KEEPS_LOCKS)));
            states.add(List.of(begin(List.of(PUT_EMPTY), KEEPS_LOCKS)));
            states.add(List.of(write, begin(List.of(DELETE), KEEPS_LOCKS)));
        }
        return states;
    }

    private TxnStep begin(List<Action> actions, Mishap mishap) {
        Transaction transaction = Transaction.EMPTY;
        for (Action action : actions) {
            for (String key : keys) {
                transaction = transaction.with(action.kind(), Keys.ofText(key), action.value());
            }
        }
        return new TxnStep.Begin(transaction, mishap);
    }
}
