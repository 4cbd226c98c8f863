// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.storage.Keys;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TxnCauseMarksTest {
    /** Each request is "TYPE KEY ATTEMPT commit|abort|put|get STATUS"; each key has a bucket of its own. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PREPARE a 1 put OK; DECIDE a 1 commit COMMITTED; FINISH b 1 commit OK; FORGET a 1 - OK; RUN b 0 get OK | []
            PREPARE a 1 put OK; DECIDE a 1 abort ABORTED; FINISH b 1 abort OK; PREPARE b 2 put OK                  | []
            RUN b 0 get LOCKED; PREPARE a 1 get OK; RUN a 0 get OK                                                 | []
            RUN b 0 get OK                                                                                         | [1]
            PREPARE a 1 get OK; PREPARE a 2 get OK                                                                 | [2]
            PREPARE a 1 put OK; FINISH b 1 commit OK                                                               | [2]
            DECIDE a 1 commit COMMITTED; FORGET a 1 - OK; DECIDE a 1 abort ABORTED; FINISH b 1 abort OK            | [1, 2, 3, 4]
            DECIDE a 1 abort ABORTED; FINISH b 1 abort OK; PREPARE a 1 put OK; DECIDE a 1 commit COMMITTED         | [2, 3, 4]
            """)
    void onlyRequestsThatEndangerAWriteAreCauses(String requests, String expected) {
        List<Timeline.Event> events = new ArrayList<>();
        TxnCauseMarks causes = new TxnCauseMarks(new RunNames(), events);
        for (String line : ("PREPARE b 1 put OK; " + requests).split("; ", -1)) {
            String[] words = line.split(" ", -1);
            TxnRequest.Builder request = TxnRequest.newBuilder()
                    .setType(TxnRequest.Type.valueOf(words[0]))
                    .setId(Long.parseLong(words[2]))
                    .addAllBuckets(List.of(0, 1))
                    .setCommit(words[3].equals("commit"));
            if (words[3].matches("put|get")) {
                request.addOperationsBuilder()
                        .setKind(TxnOperation.Kind.valueOf(Ascii.toUpperCase(words[3])))
                        .setKey(Keys.ofText(words[1]));
            }
            causes.observe(
                    events.size(),
                    ShardRequest.newBuilder()
                            .setCommand(TxnCommands.wrap(Keys.ofText(words[1]), request.build()))
                            .build(),
                    KvReply.newBuilder()
                            .setValue(TxnMessages.reply(TxnReply.Status.valueOf(words[4]))
                                    .toByteString())
                            .build());
            events.add(new Timeline.Event());
        }

        assertThat(causes.mark(new Finding(Property.LINEARIZABILITY, Text.EMPTY)))
                .hasToString(expected);
    }
}
