// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import io.multiraft.warmup.WarmUp;
import io.multiraft.warmup.rpc.GreetReply;
import io.multiraft.warmup.rpc.GreetRequest;
import io.multiraft.warmup.rpc.WarmUpServiceGrpc;
import java.time.Duration;

/** The warm-up (docs/warm-up.md): a node that answers and counts greetings, and greets its neighbour. */
public final class WarmUpNode implements WarmUp {
    private static final Address NEIGHBOUR = new Address("n2");
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final String KEYSPACE = "warm-up";
    private static final ByteString KEY = Keys.ofText("count");

    private NodeContext context;
    private long count;

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        loadCount();
        services.handle(WarmUpServiceGrpc.getGreetMethod(), this::onGreet);
        greetNeighbour();
    }

    private GreetReply onGreet(GreetRequest request) {
        count++;
        saveCount();
        return replyTo(request.getName());
    }

    /** Task 1: returns the reply to a greeting. */
    private GreetReply replyTo(ByteString name) {
        // region 0A (in the skeleton: return GreetReply.newBuilder().build();)
        ByteString text = ByteString.copyFromUtf8("hello, " + name.toStringUtf8());
        return GreetReply.newBuilder().setText(text).setCount(count).build();
        // endregion
    }

    private void greetNeighbour() {
        GreetRequest request =
                GreetRequest.newBuilder().setName(ByteString.copyFromUtf8("n1")).build();
        context.call(
                NEIGHBOUR, WarmUpServiceGrpc.getGreetMethod(), request, CallOptions.DEFAULT, reply -> stopRetrying());
        retryLater();
    }

    /** Task 2: sets a timer that greets the neighbour again. */
    private void retryLater() {
        // region 0A (empty in the skeleton)
        context.setTimer("retry", RETRY_INTERVAL, this::greetNeighbour);
        // endregion
    }

    /** Task 2: cancels this timer. */
    private void stopRetrying() {
        // region 0A (empty in the skeleton)
        context.cancelTimer("retry");
        // endregion
    }

    /** Task 3: saves the count, with a {@link WriteBatch} and {@link Durability#DURABLE}. */
    private void saveCount() {
        // region 0A (empty in the skeleton)
        context.storage().write(Durability.DURABLE, WriteBatch.put(KEYSPACE, KEY, Keys.ofLong(count)));
        // endregion
    }

    /** Task 3: loads the count, if one was saved. */
    private void loadCount() {
        // region 0A (empty in the skeleton)
        context.storage().get(KEYSPACE, KEY).ifPresent(stored -> count = Keys.toLong(stored, 0));
        // endregion
    }
}
