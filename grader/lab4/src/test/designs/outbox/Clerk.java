// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A client that asks the servers of a group in rounds. Following a leader hint does not change whose turn is next. */
final class Clerk implements KvClient {
    private static final String RETRY = "clerk/retry";
    private static final String LIMIT = "clerk/limit";

    private final ConfigClient controller;
    private final KvClientOptions options;
    private final Deque<Call> calls = new ArrayDeque<>();

    /** By gid: the server that has returned the last result, until a request to the group fails. */
    private final Map<Long, Address> lastGood = new TreeMap<>();

    /** By gid: the position of the server whose turn is next. */
    private final Map<Long, Integer> turns = new TreeMap<>();

    private NodeContext node;
    private long clerkId;
    private long serial;
    private boolean isAsking;

    /** Null until the config servers have replied. */
    private Config view;

    Clerk(ConfigClient controller, KvClientOptions options) {
        this.controller = controller;
        this.options = options;
    }

    @Override
    public void start(NodeContext context, Services services) {
        node = context;
        controller.start(context, services);
        clerkId = context.random().nextLong();
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        calls.addLast(new Call(command, onResult));
        calls.getFirst().open();
    }

    private void askController() {
        if (isAsking) {
            return;
        }
        isAsking = true;
        controller.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
            isAsking = false;
            if (result instanceof ConfigResult.Found found
                    && (view == null || view.version() < found.config().version())) {
                view = found.config();
                if (!calls.isEmpty() && calls.getFirst().isSleeping) {
                    calls.getFirst().tryOwner();
                }
            }
        });
    }

    private Address pick(long gid) {
        List<Address> servers = view.groups().get(gid);
        Address good = lastGood.get(gid);
        int position = good != null && servers.contains(good)
                ? servers.indexOf(good)
                : turns.getOrDefault(gid, 0) % servers.size();
        turns.put(gid, position + 1);
        return servers.get(position);
    }

    /** One command, with all its attempts. */
    private final class Call {
        private final KvCommand command;
        private final Consumer<KvResult> onResult;

        /** 0 while the call waits for earlier ones. */
        private long number;

        private int tries;
        private boolean isSleeping;
        private String obstacle = "no reply";

        Call(KvCommand command, Consumer<KvResult> onResult) {
            this.command = command;
            this.onResult = onResult;
        }

        void open() {
            if (number == 0) {
                number = ++serial;
                node.setTimer(LIMIT, options.deadline(), () -> close(new KvResult.GaveUp("deadline: " + obstacle)));
                tryOwner();
            }
        }

        void tryOwner() {
            if (view == null) {
                sleep("no configuration");
                return;
            }
            int shard = Key2BucketID.of(command.getKey(), view.buckets().size());
            long gid = view.buckets().get(shard);
            if (gid == Config.UNASSIGNED) {
                sleep("bucket " + shard + " has no group");
            } else {
                tryServer(gid, pick(gid), false);
            }
        }

        private void tryServer(long gid, Address server, boolean isHinted) {
            int thisTry = ++tries;
            isSleeping = false;
            lastGood.remove(gid);
            node.setTimer(RETRY, options.attemptTimeout(), () -> sleep("no reply from " + server));
            ShardRequest request = ShardRequest.newBuilder()
                    .setClientId(clerkId)
                    .setSequence(number)
                    .setCommand(command)
                    .build();
            node.call(server, ShardKvServiceGrpc.getDoCommandMethod(), request, CallOptions.DEFAULT, reply -> {
                if (calls.peekFirst() != this) {
                    return;
                }
                if (!List.of(ErrorCode.NOT_LEADER, ErrorCode.TIMEOUT, ErrorCode.WRONG_GROUP)
                        .contains(reply.getError())) {
                    lastGood.put(gid, server);
                    close(interpret(reply));
                } else if (thisTry == tries && !isSleeping) {
                    hintIn(reply, gid)
                            .filter(leader -> !isHinted && !leader.equals(server))
                            .ifPresentOrElse(
                                    leader -> tryServer(gid, leader, true),
                                    () -> sleep(reply.getError() + " from " + server));
                }
            });
        }

        private Optional<Address> hintIn(KvReply reply, long gid) {
            return view.groups().getOrDefault(gid, List.of()).stream()
                    .filter(server -> reply.getError() == ErrorCode.NOT_LEADER
                            && server.text().equals(reply.getLeaderHint()))
                    .findFirst();
        }

        private KvResult interpret(KvReply reply) {
            return switch (reply.getError()) {
                case OK ->
                    command.getOperation() == Operation.GET
                            ? new KvResult.Found(reply.getValue())
                            : new KvResult.Done();
                case NO_SUCH_KEY -> new KvResult.NoSuchKey();
                case TOO_LARGE -> new KvResult.TooLarge(reply.getLimitBytes());
                default -> new KvResult.GaveUp("unexpected reply " + reply.getError());
            };
        }

        private void sleep(String reason) {
            obstacle = reason;
            isSleeping = true;
            node.setTimer(RETRY, options.backoff(), this::tryOwner);
            askController();
        }

        private void close(KvResult result) {
            node.cancelTimer(RETRY);
            node.cancelTimer(LIMIT);
            calls.removeFirst();
            onResult.accept(result);
            if (!calls.isEmpty()) {
                calls.getFirst().open();
            }
        }
    }
}
