// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import io.multiraft.kv.rpc.KvCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExplainingEventsTest {
    private static final List<Lane> LANES = List.of(new Lane("n1", "", "server"), new Lane("n2", "", "server"));

    private static final List<Event> EVENTS = List.of(vote(0, 1), vote(1, 2), vote(0, 2), vote(0, 3));

    private static Event vote(int lane, long term) {
        Event event = Event.of(0, 0, lane, EventKind.MESSAGE, null);
        event.markTerm(MarkKind.VOTE, "votes", term);
        return event;
    }

    private static ClientOperations noOperations() {
        RunNames names = new RunNames();
        return new ClientOperations(names, new Subjects(names));
    }

    private static List<Integer> keyEvents(Text facts, Optional<Integer> cause) {
        Finding finding = new Finding(Property.VOTE_ONCE, facts);
        NamedEvents named = new NamedEvents(LANES, EVENTS, noOperations(), number -> List.of((int) number - 100));
        return new ExplainingEvents(LANES, EVENTS, List.of(), finding)
                .find(cause, noOperations(), named.numberedIn(finding));
    }

    @Test
    void theEventsOfTheServerAndTermAmongTheArgumentsAreKeyEvents() {
        assertThat(keyEvents(Text.of("page.votes", "n1", 2), Optional.empty())).containsExactly(2);
    }

    @Test
    void anEventAmongTheArgumentsIsAKeyEvent() {
        assertThat(keyEvents(Text.of("page.ui.when", "1 s", 101), Optional.of(3)))
                .containsExactly(1, 3);
    }

    @Test
    void theOperationWithTheKeyAndTheTokenOfAFindingIsRelated() {
        ClientOperations operations = noOperations();
        List<String> tokens = List.of("1.5;", "1.50;", "2.1;");
        for (int event = 0; event < tokens.size(); event++) {
            KvCommand append = KvCommand.newBuilder()
                    .setKey(ByteString.copyFromUtf8("a0"))
                    .setValue(ByteString.copyFromUtf8(tokens.get(event)))
                    .build();
            operations.observe(event, 0, new ClientEvent.Called(append));
        }

        assertThat(operations.relatedEvents(List.of(
                        new Argument("key", Argument.Type.KEY, "a0"),
                        new Argument("token", Argument.Type.TEXT, "1.5"))))
                .containsExactly(0);
    }

    @Test
    void aFindingThatNamesNothingMarksNoArbitraryEvent() {
        assertThat(keyEvents(Text.of("page.run-failed"), Optional.empty())).isEmpty();
    }

    @Test
    void aStallOfABucketThatNeverChangedMarksTheLastProgress() {
        Finding stall = new Finding(Property.LIVENESS, Text.of("page.ui.bucket", 0));

        assertThat(new ExplainingEvents(LANES, EVENTS, List.of(), stall)
                        .find(Optional.empty(), noOperations(), List.of()))
                .containsExactly(1, 3);
    }

    @Test
    void tooManyRequestsMarkThoseOfTheBusiestNode() {
        List<SentMessage> requests = new ArrayList<>();
        for (int event = 0; event < EVENTS.size(); event++) {
            SentMessage request = new SentMessage();
            request.from = EVENTS.get(event).lane;
            request.sendingEventIndex = event;
            requests.add(request);
        }

        assertThat(new ExplainingEvents(
                                LANES, EVENTS, requests, new Finding(Property.RPC_BUDGET, Text.of("page.run-failed")))
                        .find(Optional.empty(), noOperations(), List.of()))
                .containsExactly(0, 2, 3);
    }

    @Test
    void aPlainSentenceHasOnlyTheEventThatHasCausedIt() {
        Text facts = Text.verbatim("n1 voted twice in term 2.");

        assertThat(keyEvents(facts, Optional.empty())).isEmpty();
        assertThat(keyEvents(facts, Optional.of(3))).containsExactly(3);
    }
}
