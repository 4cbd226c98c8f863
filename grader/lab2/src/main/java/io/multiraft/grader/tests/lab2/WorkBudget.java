// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.tests.PendingResult;
import io.multiraft.grader.tests.ServerUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Checks that the work for a request does not grow with the number of keys and sessions (rule 5 of step 2B). */
final class WorkBudget {
    /** Number of clients, each of which has written a key of its own. Their ids begin at this number. */
    static final int CLIENTS = 1_100;

    private static final int REQUESTS = 20;
    private static final Limit BYTES_PER_REQUEST = new Limit("2B.5", 4_000);

    private final ServerUnderTest n1;

    /** Fills the state of {@code n1}. */
    WorkBudget(ServerUnderTest n1) {
        this.n1 = n1;
        for (int client = 0; client < CLIENTS; client++) {
            PendingResult<KvReply> pending = sendFirstCommand(client);
            if (client % 100 == 99) {
                Requests.complete(n1, pending);
            }
        }
    }

    static String keyOf(int client) {
        return "key " + client;
    }

    PendingResult<KvReply> sendFirstCommand(int client) {
        return n1.doFirstCommandOf(CLIENTS + client, KvCommands.command(Operation.APPEND, keyOf(client), "a"));
    }

    /** Sends requests that concern clients from all over the state, and returns their replies. */
    List<KvReply> check(Text kind, IntFunction<PendingResult<KvReply>> sendFor) {
        long before = n1.bytesAccessed();
        List<KvReply> replies = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            replies.add(Requests.complete(n1, sendFor.apply(i * CLIENTS / REQUESTS)));
        }
        long bytes = (n1.bytesAccessed() - before) / REQUESTS;
        n1.require(
                BYTES_PER_REQUEST.admits("lab2.cost.work", bytes),
                Property.SIZE_BUDGET,
                Text.of("kv-tests.too-much-work", CLIENTS, kind, BYTES_PER_REQUEST.value(), bytes));
        return replies;
    }
}
