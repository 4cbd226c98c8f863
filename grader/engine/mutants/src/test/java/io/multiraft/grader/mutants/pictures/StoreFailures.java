// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.util.List;

/** The scripts for lab 2, with three servers of which n1 leads. Each returns whether its failure has occurred. */
final class StoreFailures {
    private final DrawnRun run;

    StoreFailures(DrawnRun run) {
        this.run = run;
        List<Address> members = DrawnRun.addresses("n1", "n2", "n3");
        ServiceOptions options = ServiceOptions.DEFAULT.withCompactAfterBytes(1);
        members.forEach(
                server -> run.boot(server, KvHarness.serverFactory(run.code, members, options, KvLimits.DEFAULT)));
        run.timeOut("n1");
    }

    boolean readFromFollower() {
        run.phase("All three servers store the first value.", "三台服务器都存下第一个值。");
        execute("c1", "n1", Operation.PUT, "1");
        run.phase(
                "n2 is cut off. The leader commits x = 2 with the third server.",
                "n2 被隔离。Leader 与第三台服务器一起提交 x = 2。",
                "AppendEntries");
        run.cut("n2", "n1", "n3");
        execute("c1", "n1", Operation.PUT, "2");
        run.phase("n2 answers from its own data, with the old value.", "n2 用自己的数据回复，给出旧值。");
        return execute("c2", "n2", Operation.GET, "").equals("1");
    }

    boolean repeatedPut() {
        run.phase("The Put of c1 is executed, but the reply is lost.", "c1 的 Put 已执行，但回复丢了。");
        KvRequest put = executeAndLoseReply(Operation.PUT, "1");
        run.phase("c2 sees the value, and replaces it.", "c2 看到这个值，并替换了它。");
        execute("c2", "n1", Operation.GET, "");
        execute("c2", "n1", Operation.PUT, "2");
        run.phase("c1 repeats its request, which is executed again.", "c1 重发请求，它又被执行了一次。");
        send("c1", "n1", put);
        run.phase("The write of c2 is undone.", "c2 的写入被抹掉了。");
        return execute("c2", "n1", Operation.GET, "").equals("1");
    }

    boolean snapshotWithoutSessions() {
        run.phase("While n2 is down, an Append is executed. The reply is lost.", "n2 宕机期间执行了一条 Append，回复丢了。");
        run.crash("n2");
        KvRequest append = executeAndLoseReply(Operation.APPEND, "a");
        run.pass(5_000);
        run.phase("n2 returns, and gets the data without the sessions.", "n2 回来了，得到了数据，却没有得到会话。", "InstallSnapshot");
        run.restart("n2");
        run.phase("n2 becomes the leader, and c1 repeats its request.", "n2 成为 Leader，c1 重发请求。");
        run.timeOut("n2");
        send("c1", "n2", append);
        run.phase("n2 has appended twice.", "n2 追加了两次。");
        return execute("c1", "n2", Operation.GET, "").equals("aa");
    }

    boolean readFromDeposedLeader() {
        run.phase("n1 is the leader.", "n1 是 Leader。");
        execute("c1", "n1", Operation.PUT, "1");
        run.phase(
                "n1 is cut off. The third server elects n2, which commits a new value.",
                "n1 被隔离。第三台服务器选出 n2，n2 提交了新值。",
                "RequestVote");
        run.cut("n1", "n2", "n3");
        run.timeOut("n2");
        execute("c2", "n2", Operation.PUT, "2");
        run.phase("n1 still believes that it leads, and returns the old value.", "n1 以为自己还是 Leader，返回了旧值。");
        return execute("c1", "n1", Operation.GET, "").equals("1");
    }

    private KvRequest executeAndLoseReply(Operation operation, String value) {
        KvRequest request = request("c1", operation, value);
        run.drop("n1", "c1");
        send("c1", "n1", request);
        run.heal();
        return request;
    }

    private String execute(String client, String server, Operation operation, String value) {
        return send(client, server, request(client, operation, value));
    }

    private KvRequest request(String client, Operation operation, String value) {
        return KvRequest.newBuilder()
                .setClientId(client.hashCode())
                .setSequence(run.nextSequence())
                .setCommand(KvCommands.command(operation, "x", value))
                .build();
    }

    private String send(String client, String server, KvRequest request) {
        return run.await(run.send(client, server, KvServiceGrpc.getDoCommandMethod(), request), KvReply.parser())
                .map(DrawnRun::resultOf)
                .orElse("");
    }
}
