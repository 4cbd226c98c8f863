// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.NodeContext;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The search finds a bug with the fewest disturbances, and names the request that has caused it. */
class TxnSearchTest {
    static final Implementations REFERENCE = new Implementations(new LayerCompiler(Implementations.home())
            .compile(ImplementationChoice.all("reference"), List.of(Layer.values())));

    @ParameterizedTest
    @CsvSource({"PREPARE, 0, 4G.8", "FINISH, 1, 4G.7"})
    void aCoordinatorThatDoesNotWaitForAReplyFailsWithOneHeldRequest(TxnRequest.Type type, int bucket, String rule) {
        TxnSearch search = new TxnSearch(
                withoutWaitingFor(type, bucket),
                TxnProfile.FAILURES,
                1,
                Transaction.EMPTY.put("d0", "A").put("d1", "A"),
                Transaction.EMPTY.get("d2"));
        RandomSteps<?> failing = search.findFailure(run -> {}).orElseThrow();

        assertThat(failing.input().steps()).singleElement().extracting("action").isEqualTo(TxnSearch.Action.HOLD);
        TxnSearchRun run = new TxnSearchRun(search);
        TxnAnalyzer analyzer = (TxnAnalyzer) run.newAnalyzer().orElseThrow();
        List<TxnSearch.Disturbance> plan = failing.input().steps().stream()
                .map(TxnSearch.Disturbance.class::cast)
                .toList();
        assertThatExceptionOfType(Violation.class)
                .isThrownBy(() -> run.execute(plan))
                .satisfies(violation -> {
                    assertThat(violation.property()).isEqualTo(Property.LINEARIZABILITY);
                    Text mistake = analyzer.mistakeBehind(violation.finding()).orElseThrow();
                    assertThat(new Finding(Property.LINEARIZABILITY, mistake).rules())
                            .containsExactly(rule);
                });
    }

    /** The reference, whose coordinator gets an invented reply to one kind of request at once. */
    private static Implementations withoutWaitingFor(TxnRequest.Type type, int receiver) {
        TxnFactory reference = REFERENCE.transactions().transactions();
        TxnFactory hasty = new TxnFactory() {
            @Override
            public TxnParticipant participant(KvLimits limits) {
                return reference.participant(limits);
            }

            @Override
            public TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
                return reference.coordinator(context, new HastyBuckets(buckets, type, receiver), options);
            }
        };
        return new Implementations(wanted -> wanted == TxnFactory.class ? hasty : REFERENCE.factory(wanted));
    }

    private record HastyBuckets(Buckets real, TxnRequest.Type type, int receiver) implements Buckets {
        @Override
        public int bucketOf(ByteString key) {
            return real.bucketOf(key);
        }

        @Override
        public long newId() {
            return real.newId();
        }

        @Override
        public void send(int bucket, TxnRequest request, Consumer<TxnReply> onReply) {
            if (bucket == receiver && request.getType() == type) {
                real.send(bucket, request, reply -> {});
                onReply.accept(TxnMessages.reply(TxnReply.Status.OK));
            } else {
                real.send(bucket, request, onReply);
            }
        }
    }
}
