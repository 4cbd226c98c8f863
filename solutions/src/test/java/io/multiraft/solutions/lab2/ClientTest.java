// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.solutions.lab2.FakeContext.Call;
import io.multiraft.storage.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the client alone: the test replies in place of the servers. */
class ClientTest {
    private static final List<Address> SERVERS =
            Stream.of("n1", "n2", "n3").map(Address::new).toList();
    private static final KvReply OK = KvReply.getDefaultInstance();

    private final FakeContext context = new FakeContext();
    private static final KvClientOptions OPTIONS =
            new KvClientOptions(Duration.ofMillis(600), Duration.ofMillis(30), Duration.ofSeconds(10));

    private final KvClient client = new ClientFactory().create(SERVERS, OPTIONS);
    private final List<KvResult> results = new ArrayList<>();

    @BeforeEach
    void start() {
        client.start(context, new NoServices());
    }

    // ---- results ---------------------------------------------------------------------------------------------------

    @Test
    void repliesBecomeResults() {
        get();
        reply(KvReply.newBuilder().setValue(ByteString.copyFromUtf8("v")).build());
        get();
        reply(error(ErrorCode.NO_SUCH_KEY));
        put();
        reply(OK);
        put();
        reply(KvReply.newBuilder()
                .setError(ErrorCode.TOO_LARGE)
                .setLimitBytes(9)
                .build());
        assertThat(results)
                .containsExactly(
                        new KvResult.Found(ByteString.copyFromUtf8("v")),
                        new KvResult.NoSuchKey(),
                        new KvResult.Done(),
                        new KvResult.TooLarge(9));
        assertThat(context.timerCount()).isZero();
    }

    @Test
    void commandsAreSentOneAtATimeAndNumberedFrom1() {
        put();
        get();
        put();
        assertThat(context.calls).hasSize(1);
        reply(OK);
        reply(OK);
        reply(OK);
        assertThat(results).hasSize(3);
        assertThat(context.calls)
                .extracting(call -> request(call).getSequence())
                .containsExactly(1L, 2L, 3L);
        assertThat(context.calls.stream()
                        .map(call -> request(call).getClientId())
                        .distinct())
                .hasSize(1);
    }

    @Test
    void aCommandIssuedInACallbackIsQueuedAfterEarlierOnes() {
        client.execute(command(Operation.PUT), result -> get());
        put();
        reply(OK);
        assertThat(request(context.lastCall()).getCommand().getOperation()).isEqualTo(Operation.PUT);
        reply(OK);
        assertThat(request(context.lastCall()).getCommand().getOperation()).isEqualTo(Operation.GET);
    }

    @Test
    void clientsHaveRandomIds() {
        FakeContext elsewhere = new FakeContext(new MemoryStorage(MemoryStorage.Image.EMPTY), 2);
        KvClient other = new ClientFactory().create(SERVERS, OPTIONS);
        other.start(elsewhere, new NoServices());
        other.execute(command(Operation.PUT), results::add);
        put();
        assertThat(request(elsewhere.lastCall()).getClientId())
                .isNotEqualTo(request(context.lastCall()).getClientId());
    }

    @Test
    void anEmptyListOfServersIsRejected() {
        assertThatThrownBy(() -> new ClientFactory().create(List.of(), OPTIONS))
                .isInstanceOf(IllegalArgumentException.class);
    }

    // ---- finding the leader ----------------------------------------------------------------------------------------

    @Test
    void aLeaderHintIsFollowedImmediatelyAndRemembered() {
        put();
        reply(notLeader("n3"));
        assertThat(receivers()).containsExactly("n1", "n3");
        reply(OK);
        put();
        assertThat(receivers()).containsExactly("n1", "n3", "n3");
    }

    @Test
    void withoutAHintTheNextServerIsTriedAfterTheBackoff() {
        put();
        reply(notLeader(""));
        assertThat(context.calls).hasSize(1);
        context.advance(29);
        assertThat(context.calls).hasSize(1);
        context.advance(1);
        reply(notLeader(""));
        context.advance(30);
        reply(notLeader(""));
        context.advance(30);
        assertThat(receivers()).containsExactly("n1", "n2", "n3", "n1");
    }

    @Test
    void aHintToTheSameOrAnUnknownServerIsIgnored() {
        put();
        reply(notLeader("n1"));
        context.advance(30);
        reply(notLeader("n9"));
        context.advance(30);
        assertThat(receivers()).containsExactly("n1", "n2", "n3");
    }

    @Test
    void circularHintsAreFollowedWithBackoff() {
        put();
        for (int i = 0; i < 1000; i++) {
            reply(notLeader(context.lastCall().to().text().equals("n1") ? "n2" : "n1"));
            context.advance(1);
        }
        assertThat(results).isEmpty();
        assertThat(context.calls).hasSizeLessThan(2 * 1000 / 30 + 5);
    }

    @Test
    void anAttemptThatTimesOutIsRetriedOnTheNextServer() {
        put();
        context.advance(600);
        context.advance(600);
        context.advance(600);
        assertThat(receivers()).containsExactly("n1", "n2", "n3", "n1");
        assertThat(context.calls)
                .extracting(call -> request(call).getSequence())
                .containsOnly(1L);
    }

    @Test
    void aCommandThatTimesOutAtTheServerIsRetriedWithTheSameSequenceNumber() {
        put();
        context.advance(500);
        reply(error(ErrorCode.TIMEOUT));
        assertThat(receivers()).containsExactly("n1", "n2");
        assertThat(context.calls)
                .extracting(call -> request(call).getSequence())
                .containsOnly(1L);
    }

    // ---- late replies ----------------------------------------------------------------------------------------------

    @Test
    void aLateReplyToAnEarlierCommandIsIgnored() {
        get();
        Call firstAttempt = context.lastCall();
        context.advance(600);
        reply(error(ErrorCode.NO_SUCH_KEY));
        get();
        firstAttempt
                .onReply()
                .accept(KvReply.newBuilder()
                        .setValue(ByteString.copyFromUtf8("late"))
                        .build());
        assertThat(results).containsExactly(new KvResult.NoSuchKey());
        reply(OK);
        assertThat(results).containsExactly(new KvResult.NoSuchKey(), new KvResult.Found(ByteString.EMPTY));
    }

    @Test
    void aLateResultOfTheCurrentCommandIsAccepted() {
        put();
        Call firstAttempt = context.lastCall();
        context.advance(600);
        firstAttempt.onReply().accept(OK);
        assertThat(results).containsExactly(new KvResult.Done());
        reply(OK);
        assertThat(results).hasSize(1);
        put();
        assertThat(receivers()).containsExactly("n1", "n2", "n1");
    }

    @Test
    void aLateErrorReplyIsIgnored() {
        put();
        Call firstAttempt = context.lastCall();
        context.advance(600);
        firstAttempt.onReply().accept(notLeader("n3"));
        firstAttempt.onReply().accept(error(ErrorCode.SUPERSEDED));
        assertThat(receivers()).containsExactly("n1", "n2");
        assertThat(results).isEmpty();
    }

    // ---- giving up -------------------------------------------------------------------------------------------------

    @Test
    void atTheDeadlineTheResultContainsTheLastError() {
        put();
        get();
        context.advance(9_999);
        assertThat(results).isEmpty();
        context.advance(1);
        assertThat(results)
                .containsExactly(new KvResult.GaveUp(
                        "17 attempts; no reply from n2 for 400 ms; last error: n1 did not reply within 600 ms"));
        assertThat(request(context.lastCall()).getSequence()).isEqualTo(2);
    }

    @Test
    void theReasonForGivingUpContainsTheErrorCode() {
        KvClientOptions shortDeadline =
                new KvClientOptions(Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofMillis(100));
        KvClient clientWithShortDeadline = new ClientFactory().create(SERVERS, shortDeadline);
        clientWithShortDeadline.start(context, new NoServices());
        clientWithShortDeadline.execute(command(Operation.PUT), results::add);
        reply(notLeader(""));
        context.advance(100);
        assertThat(results).containsExactly(new KvResult.GaveUp("1 attempt; last error: n1 returned NOT_LEADER"));
    }

    @Test
    void aPermanentErrorIsNotRetried() {
        put();
        reply(error(ErrorCode.SUPERSEDED));
        assertThat(results).containsExactly(new KvResult.GaveUp("1 attempt; last error: n1 returned SUPERSEDED"));
        assertThat(context.timerCount()).isZero();
    }

    @Test
    void theReasonForGivingUpMentionsAnUnansweredFirstAttempt() {
        KvClient clientWithShortDeadline =
                new ClientFactory().create(SERVERS, OPTIONS.withDeadline(Duration.ofMillis(30)));
        clientWithShortDeadline.start(context, new NoServices());
        clientWithShortDeadline.execute(command(Operation.PUT), results::add);
        context.advance(30);
        assertThat(results).containsExactly(new KvResult.GaveUp("1 attempt; no reply from n1 for 30 ms"));
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private void put() {
        client.execute(command(Operation.PUT), results::add);
    }

    private void get() {
        client.execute(command(Operation.GET), results::add);
    }

    private void reply(KvReply reply) {
        context.lastCall().onReply().accept(reply);
    }

    private List<String> receivers() {
        return context.calls.stream().map(call -> call.to().text()).toList();
    }

    private static KvRequest request(Call call) {
        return (KvRequest) call.request();
    }

    private static KvCommand command(Operation operation) {
        return KvCommands.command(operation, "k", "");
    }

    private static KvReply notLeader(String hint) {
        return KvReply.newBuilder()
                .setError(ErrorCode.NOT_LEADER)
                .setLeaderHint(hint)
                .build();
    }

    private static KvReply error(ErrorCode code) {
        return KvReply.newBuilder().setError(code).build();
    }
}
