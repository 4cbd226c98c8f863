// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.ShardServer;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.List;
import java.util.function.Predicate;

/**
 * The scripts for lab 4, with two groups of one server each. At first, group 1 owns the bucket of the key x, and group
 * 2 that of y. Each script returns whether its failure has occurred.
 */
final class ShardFailures {
    private final DrawnRun run;
    private final ConfigFailures configServers;

    /** The configuration version that the clients have. */
    private long version;

    ShardFailures(DrawnRun run) {
        this.run = run;
        this.configServers = new ConfigFailures(run);
    }

    boolean writeToWrongGroup() {
        boot(ShardOptions.DEFAULT);
        run.phase(
                "The bucket of x is to move to group 2, but only client c1 knows this yet.",
                "x 所在的桶要迁到分组 2，但目前只有客户端 c1 知道。");
        run.cut("n1", "g1", "g2");
        long oldVersion = version;
        move("x", 2);
        showBucketOf("x");
        run.phase("Group 2 trusts the client.", "分组 2 相信了客户端。");
        String put = execute("c1", "g2", Operation.PUT, "x", "1");
        run.phase("The group that serves the bucket has no such key.", "为这个桶提供服务的分组没有这个键。");
        version = oldVersion;
        return execute("c2", "g1", Operation.GET, "x", "").equals("NO_SUCH_KEY") && put.equals("OK");
    }

    boolean writeLostInHandover() {
        boot(ShardOptions.DEFAULT);
        execute("c1", "g1", Operation.PUT, "x", "1");
        run.phase(
                "Group 2 gains the bucket of x. Group 1 does not know this yet, but sends the data.",
                "分组 2 获得 x 所在的桶。分组 1 还不知道，却发出了数据。",
                "Pull");
        run.cut("n1", "g1");
        move("x", 2);
        showBucketOf("x");
        run.phase("Group 1 accepts a write.", "分组 1 接受了一次写入。");
        execute("c1", "g1", Operation.PUT, "x", "2");
        run.phase("The new owner never gets this write.", "新所有者永远得不到这次写入。");
        run.heal();
        run.pass(3_000);
        return execute("c2", "g2", Operation.GET, "x", "").equals("1");
    }

    boolean oneBucketBlocksAll() {
        boot(ShardOptions.DEFAULT);
        run.phase("Group 2 serves the bucket of y.", "分组 2 为 y 所在的桶提供服务。");
        execute("c1", "g2", Operation.PUT, "y", "1");
        run.phase("It gains another bucket from group 1, which is down.", "它从宕机的分组 1 获得另一个桶。", "Pull");
        run.crash("g1");
        move("x", 2);
        run.showStates(group -> statusOf(group, "x"), "g2");
        run.phase("y is unavailable, although its bucket does not move.", "y 所在的桶没有迁移，却不可用了。");
        return execute("c1", "g2", Operation.GET, "y", "").equals("WRONG_GROUP");
    }

    boolean copyDeletedTooEarly() {
        boot(ShardOptions.DEFAULT.withChunkBytes(1));
        execute("c1", "g1", Operation.PUT, "x", "1");
        run.phase(
                "Group 2 installs the first chunk. Its request for the second one is lost.",
                "分组 2 安装了第一个数据块。对第二个数据块的请求丢了。",
                "Pull");
        Predicate<Message> isPull = message -> message.methodName().equals("Pull");
        run.afterNext(
                isPull.and(Message::isReply)
                        .and(reply -> reply.parse(PullReply.parser()).hasChunk()),
                () -> {
                    run.drop("g2", "g1");
                    run.afterNext(isPull, () -> {
                        run.heal();
                        run.phase(
                                "It already asks for the deletion, and then for the missing chunk.",
                                "它这就要求删除，然后才再次请求缺少的数据块。",
                                "Delete",
                                "Pull");
                    });
                });
        move("x", 2);
        run.pass(5_000);
        run.phase("No group can ever serve the bucket again.", "再也没有分组能为这个桶提供服务。");
        showBucketOf("x");
        return statusOf("g2", "x").contains(Words.of("PULLING"));
    }

    private void boot(ShardOptions options) {
        boot(options, run.code.shard());
    }

    void boot(ShardOptions options, ShardFactory shard) {
        ShardLayers layers = new ShardLayers(run.code.raft(), run.code.service(), run.code.kvStore(), shard);
        for (long gid : List.of(1L, 2L)) {
            Address server = new Address("g" + gid);
            run.boot(server, report -> new ShardServer(layers, gid, List.of(server), ConfigFailures.SERVERS, options));
            run.timeOut(server.text());
            configServers.execute("operator", ConfigFailures.join(gid));
        }
        move("x", 1);
        move("y", 2);
    }

    private void move(String key, long gid) {
        version = configServers
                .execute("operator", ConfigCommands.move(bucketOf(key), gid))
                .getVersion();
        run.pass(1_000);
    }

    static int bucketOf(String key) {
        return Key2BucketID.of(ByteString.copyFromUtf8(key), ConfigFailures.BUCKETS);
    }

    String execute(String client, String group, Operation operation, String key, String value) {
        return DrawnRun.resultOf(execute(client, group, KvCommands.command(operation, key, value)));
    }

    KvReply execute(String client, String group, KvCommand command) {
        ShardRequest request = ShardRequest.newBuilder()
                .setConfigVersion(version)
                .setClientId(client.hashCode())
                .setSequence(run.nextSequence())
                .setCommand(command)
                .build();
        ScriptedPeer.Call call = run.send(client, group, ShardKvServiceGrpc.getDoCommandMethod(), request);
        return run.await(call, KvReply.parser()).orElseThrow();
    }

    private void showBucketOf(String key) {
        run.showStates(group -> statusOf(group, key), "g1", "g2");
    }

    private List<Words> statusOf(String group, String key) {
        ScriptedPeer.Call call =
                run.send("operator", group, ShardKvServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        BucketStatus status = run.await(call, StatusReply.parser()).orElseThrow().getBucketsList().stream()
                .filter(state -> state.getBucket() == bucketOf(key))
                .map(BucketState::getStatus)
                .findFirst()
                .orElse(BucketStatus.ABSENT);
        return List.of(new Words("bucket %d", "桶 %d").with(bucketOf(key)), Words.of(status.name()));
    }
}
