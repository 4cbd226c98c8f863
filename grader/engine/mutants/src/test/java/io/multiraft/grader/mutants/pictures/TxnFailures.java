// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import static io.multiraft.grader.mutants.pictures.ShardFailures.bucketOf;
import static io.multiraft.txn.Transaction.EMPTY;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.ShardOptions;
import io.multiraft.storage.Keys;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.List;

/** The scripts for transactions, on the groups of {@link ShardFailures}. At first, x and y are both 5. */
final class TxnFailures {
    private static final long ID = 1;

    private final DrawnRun run;
    private final ShardFailures groups;

    TxnFailures(DrawnRun run) {
        this.run = run;
        this.groups = new ShardFailures(run);
        groups.boot(ShardOptions.DEFAULT, run.code.transactions().around(run.code.shard()));
        groups.execute("c1", "g1", Operation.PUT, "x", "5");
        groups.execute("c1", "g2", Operation.PUT, "y", "5");
    }

    boolean failedTransactionWrites() {
        run.phase("x is 5.", "x 是 5。");
        read("g1", "x");
        run.phase("The bucket stores the write, and then finds the condition false.", "桶存下了写入，随后才发现条件不成立。");
        send("g1", "x", TxnMessages.run(EMPTY.put("x", "4").expect("x", "9").operations()));
        run.phase("The failed transaction has changed x.", "失败的事务改变了 x。");
        return read("g1", "x").equals("4");
    }

    boolean halfOfATransferIsVisible() {
        commitTransferAtPrimary();
        run.phase("Group 2 has not heard of it, and ignores its lock. The total is 9.", "分组 2 还不知道，又无视了锁。总额成了 9。");
        return isMoneyMissing();
    }

    boolean halfOfATransferIsLost() {
        commitTransferAtPrimary();
        run.phase(
                "Client c1 dies. Group 2 cannot reach group 1, and aborts on its own.",
                "客户端 c1 崩溃。分组 2 联系不上分组 1，便自行中止。");
        run.cut("g1", "g2");
        run.pass(5_000);
        run.showStates(this::lockIn, "g2");
        run.heal();
        run.pass(5_000);
        run.phase("The total is 9 for good.", "总额永远成了 9。");
        return isMoneyMissing();
    }

    /** No failure, but one complete commit. */
    boolean transferCommits() {
        commitTransferAtPrimary();
        run.phase("Client c1 may now report Committed. The other bucket follows.", "客户端 c1 现在可以报告 Committed。另一个桶随后完成。");
        send("g2", "y", TxnMessages.finish(ID, true));
        run.showStates(this::lockIn, "g2");
        run.phase("All buckets have finished, so the primary deletes the decision.", "所有桶都已完成，于是主桶删除这个决定。");
        send("g1", "x", TxnMessages.forget(ID));
        return read("g1", "x").equals("4") && read("g2", "y").equals("6");
    }

    private void commitTransferAtPrimary() {
        List<Integer> buckets = List.of(bucketOf("x"), bucketOf("y"));
        run.phase("x and y are 5 each. Client c1 transfers 1 from x to y.", "x 和 y 都是 5。客户端 c1 从 x 向 y 转账 1。");
        send("g1", "x", TxnMessages.prepare(ID, buckets, EMPTY.put("x", "4").operations()));
        send("g2", "y", TxnMessages.prepare(ID, buckets, EMPTY.put("y", "6").operations()));
        run.phase("The bucket of x commits.", "x 所在的桶提交了。");
        send("g1", "x", TxnMessages.decide(ID, true));
        run.showStates(this::lockIn, "g1", "g2");
    }

    private List<Words> lockIn(String group) {
        String key = group.equals("g1") ? "x" : "y";
        KvReply reply = groups.execute("operator", group, TxnCommands.inspect(Keys.ofText(key), ByteString.EMPTY));
        boolean isLocked = TxnCommands.leftoversIn(reply.getValue()).getLockedKeysCount() > 0;
        return List.of((isLocked ? new Words("%s locked", "%s 已加锁") : new Words("%s unlocked", "%s 已解锁")).with(key));
    }

    private boolean isMoneyMissing() {
        return read("g1", "x").equals("4") && read("g2", "y").equals("5");
    }

    private String read(String group, String key) {
        return groups.execute("c2", group, Operation.GET, key, "");
    }

    private void send(String group, String key, TxnRequest request) {
        groups.execute("c1", group, TxnCommands.wrap(Keys.ofText(key), request));
    }
}
