// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.Plain;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.List;

/** A step of a {@link TxnModelTest}. No step knows the protocol: faults count requests, whatever these mean. */
public sealed interface TxnStep {
    /** What happens to a request. */
    enum Fate {
        DELIVERED,
        /** It waits for {@link Resume}, and so do all later requests of its sender. */
        DELAYED,
        /** It arrives, but its sender has crashed. */
        LAST,
        /** It never arrives. Its sender gives up at {@link Resume}. */
        LOST,
        /** It arrives, but its reply does not. Its sender gives up at {@link Resume}. */
        UNANSWERED,
        /** Its sender gives up at once, and it arrives at {@link Resume}. */
        LATE
    }

    /** The {@code fate} of one {@code request}, counted from 1. */
    record Mishap(
            @Plain({"DELIVERED", "DELAYED"}) Fate fate,
            @Plain({"1", "2", "3"}) int request) {
        /** All requests are delivered. */
        public static final Mishap NONE = new Mishap(Fate.DELIVERED, 1);
    }

    /** Adds an operation to the next {@link Begin}. A write has a new value, and a condition holds at present. */
    record AddOperation(@Plain({"GET", "APPEND"}) TxnOperation.Kind kind, Pick key) implements TxnStep {}

    /** An idle client begins a transaction. */
    record Begin(Transaction transaction, Mishap mishap) implements TxnStep {}

    /** After {@code setup}, which is within all limits, {@code transaction} exceeds {@code limitBytes}. */
    record Exceed(List<Transaction> setup, Transaction transaction, int limitBytes) implements TxnStep {}

    /** An idle client begins a plain command. */
    record Command(@Plain({"GET", "APPEND"}) Operation operation, String key) implements TxnStep {}

    /** Ends the mishap of a sender. Unless {@code requests} is 0, it is delayed again after so many. */
    record Resume(Pick sender, @Plain({"0", "1"}) int requests) implements TxnStep {}

    /** Another server takes over a bucket, with nothing but its replicated state. */
    record Restart(Pick bucket) implements TxnStep {}

    /** A bucket stops replying, or replies again. */
    record Outage(Pick bucket) implements TxnStep {}

    /** The leader of a bucket recovers all of its records. */
    record Recover(Pick bucket, Mishap mishap) implements TxnStep {}

    /** The deadline of all transactions passes. */
    record PassDeadline() implements TxnStep {}

    /** Time passes, but no recovery begins. */
    record PassSeconds(int seconds) implements TxnStep {}

    /** Time passes, and each record that stays is recovered again and again. */
    record PassMinutes(@Plain({"1", "2", "5"}) int minutes) implements TxnStep {}

    /** From now on, one server recovers all buckets, as the leader of a group that owns them does. */
    record OneLeader() implements TxnStep {}
}
