// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs a single client in virtual time. The test replies in place of the servers. */
final class ConfigClientHarness {

    /** A request that the client sent. */
    record SentRequest(long callId, long atMillis, Address to, ConfigRequest request) {}

    final List<SentRequest> requests = new ArrayList<>();
    final List<ConfigResult> results = new ArrayList<>();

    /** An additional callback for each result. */
    Consumer<ConfigResult> onResult = result -> {};

    private final RetryingConfigClient client;
    private final NodeRuntime runtime;
    private final Map<String, Long> timers = new TreeMap<>();
    private long nowMicros;
    private long lastTaskId;

    ConfigClientHarness(ConfigClientOptions options, String... servers) {
        client = new RetryingConfigClient(
                List.of(servers).stream().map(Address::new).toList(), options);
        runtime = new NodeRuntime(
                new Address("client"),
                report -> this::start,
                new MemoryStorage(MemoryStorage.Image.EMPTY),
                new Random(1));
        deliver(new NodeEvent.Start());
    }

    private void start(NodeContext context, Services services) {
        client.start(context, services);
        services.handleTask("execute", (command, reply) -> {
            execute(parseCommand(command));
            reply.send(ByteString.EMPTY);
        });
    }

    private void execute(ConfigCommand command) {
        client.execute(command, result -> {
            results.add(result);
            onResult.accept(result);
        });
    }

    /** Lets the client execute a command during the current event, for example in the callback of another command. */
    void executeWithinEvent(ConfigCommand command) {
        execute(command);
    }

    /** Lets the client execute a command in a new event. */
    void submit(ConfigCommand command) {
        deliver(new NodeEvent.Task(++lastTaskId, "execute", command.toByteString()));
    }

    SentRequest lastRequest() {
        return requests.get(requests.size() - 1);
    }

    void reply(SentRequest request, ConfigReply reply) {
        deliver(new NodeEvent.Reply(request.callId(), reply.toByteString()));
    }

    void reply(SentRequest request, ErrorCode error, String leaderHint) {
        reply(
                request,
                ConfigReply.newBuilder()
                        .setError(error)
                        .setLeaderHint(leaderHint)
                        .build());
    }

    /** Advances the time and runs all timers that are due, in order. */
    void advance(long millis) {
        long untilMicros = nowMicros + millis * 1_000;
        while (true) {
            String earliestTimer = timers.entrySet().stream()
                    .filter(timer -> timer.getValue() <= untilMicros)
                    .min(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .orElse("");
            if (earliestTimer.isEmpty()) {
                nowMicros = untilMicros;
                return;
            }
            nowMicros = Math.max(nowMicros, timers.remove(earliestTimer));
            deliver(new NodeEvent.TimerFired(earliestTimer));
        }
    }

    private void deliver(NodeEvent event) {
        for (NodeEffect effect : runtime.deliver(event, nowMicros)) {
            if (effect instanceof NodeEffect.SetTimer timer) {
                timers.put(timer.name(), nowMicros + timer.delayMicros());
            } else if (effect instanceof NodeEffect.CancelTimer timer) {
                timers.remove(timer.name());
            } else if (effect instanceof NodeEffect.Call call) {
                requests.add(
                        new SentRequest(call.callId(), nowMicros / 1_000, call.to(), parseRequest(call.payload())));
            }
        }
    }

    private static ConfigRequest parseRequest(ByteString payload) {
        try {
            return ConfigRequest.parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ConfigCommand parseCommand(ByteString command) {
        try {
            return ConfigCommand.parseFrom(command);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }
}
