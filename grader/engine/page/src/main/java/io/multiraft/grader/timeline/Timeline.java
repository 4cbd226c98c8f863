// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.ExplainedHistory.ExplainedOperation;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.describe.Fact;
import io.multiraft.grader.describe.Label;
import io.multiraft.grader.describe.Label.Topic;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What happened in a run, as data for a {@link TimelinePage}. Events and messages are identified by their position in
 * the lists. All texts can come from the code under test, so the page must not interpret them as HTML.
 *
 * @param lanes one for each node and each scripted peer
 * @param events the events, in the order in which they happened
 * @param messages the messages, in the order in which they were sent
 * @param bands faults with a duration
 * @param operations what the clients did
 * @param buckets changes of the status of buckets in lab 4
 * @param owners the owners of these buckets in the configurations of the run
 * @param keys the keys that its events touch
 * @param keyEvents the events that the finding is about (see {@link ExplainingEvents})
 * @param earlierSimulationCount number of simulations of the same run that came before this one
 * @param hasLineNumbers whether the times are line numbers of a recorded history, not microseconds
 * @param listing the source of the code that the events have run; null if nobody has asked for it
 * @param omission says which events are left out; null if none are
 * @param story how the page tells the failure; null if it only marks the key events
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record Timeline(
        List<Lane> lanes,
        List<Event> events,
        List<SentMessage> messages,
        List<Band> bands,
        List<Operation> operations,
        List<BucketChange> buckets,
        List<Owner> owners,
        List<Key> keys,
        List<Integer> keyEvents,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int earlierSimulationCount,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasLineNumbers,
        Listing listing,
        String omission,
        Story story) {
    /** A timeline with all events, and without their code. */
    Timeline(
            List<Lane> lanes,
            List<Event> events,
            List<SentMessage> messages,
            List<Band> bands,
            List<Operation> operations,
            List<BucketChange> buckets,
            List<Owner> owners,
            List<Integer> keyEvents,
            int earlierSimulationCount,
            boolean hasLineNumbers) {
        this(
                lanes,
                events,
                messages,
                bands,
                operations,
                buckets,
                owners,
                List.of(),
                keyEvents,
                earlierSimulationCount,
                hasLineNumbers,
                null,
                null,
                null);
    }

    /** The timeline of a run without any simulation. */
    static final Timeline EMPTY = ofEvents(List.of(), List.of());

    static Timeline ofEvents(List<Lane> lanes, List<Event> events) {
        return new Timeline(lanes, events, List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), 0, false);
    }

    /** The event at which the page opens. */
    @JsonProperty
    int focus() {
        if (story != null) {
            return story.focus();
        }
        return keyEvents.isEmpty() ? events.size() - 1 : LeadingEvents.violationIn(this);
    }

    Timeline with(List<Integer> newKeyEvents, Story newStory) {
        return with(newKeyEvents, newStory, listing);
    }

    Timeline with(Listing newListing) {
        return with(keyEvents, story, newListing);
    }

    private Timeline with(List<Integer> newKeyEvents, Story newStory, Listing newListing) {
        return new Timeline(
                lanes,
                events,
                messages,
                bands,
                operations,
                buckets,
                owners,
                keys,
                newKeyEvents,
                earlierSimulationCount,
                hasLineNumbers,
                newListing,
                omission,
                newStory);
    }

    /**
     * What the key events tell.
     *
     * @param focus the event at which the page opens
     * @param bucket the bucket that they are about; null if there is none
     * @param question for a run that is stuck, how far the node has got; otherwise null
     * @param isComplete whether the key events need no other rows to be understood
     * @param mistake the first wrong action, if the finding is only its consequence; otherwise null
     * @param alsoShown the events whose unfolded calls follow those of the focus; may be null
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Story(
            @JsonIgnore int focus,
            Integer bucket,
            String question,
            boolean isComplete,
            CodeSummary.Mistake mistake,
            List<Integer> alsoShown) {
        Story(int focus, Integer bucket, String question, boolean isComplete, CodeSummary.Mistake mistake) {
            this(focus, bucket, question, isComplete, mistake, null);
        }

        /** This story, opened at the first of the {@code events}. The others are shown below it. */
        Story at(List<Integer> events) {
            List<Integer> others = Stream.concat(
                            events.stream(), Stream.ofNullable(alsoShown).flatMap(List::stream))
                    .distinct()
                    .skip(1)
                    .toList();
            return new Story(events.get(0), bucket, question, isComplete, mistake, others);
        }
    }

    /**
     * A node or a scripted peer.
     *
     * @param group Raft group of the node; empty if there is only one group
     * @param role {@code server}, {@code client}, or {@code test} for a scripted peer
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Lane(String name, String group, String role) {}

    /**
     * Something that happened in an event, in words.
     *
     * @param term the term or the version of a configuration that the text names; 0 if it names none
     * @param firstIndex first log entry that the text names; 0 if it names none
     * @param lastIndex last such entry
     * @param buckets the buckets that the text names
     */
    record Mark(
            MarkKind kind,
            String text,
            @JsonIgnore long term,
            @JsonIgnore long firstIndex,
            @JsonIgnore long lastIndex,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Integer> buckets) {}

    /** An event of a node or of a scripted peer, a fault, or the end of the run. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    static final class Event {
        /** Stands for the {@link #state} in {@link #firstRead}. */
        static final String PARTS_OF_STATE = "state";

        /** Virtual time in microseconds. */
        @JsonInclude
        public long time;
        /** Number of the event in the trace. */
        @JsonInclude
        public long number;
        /** The lane; null for faults of the network, steps of the test, and the end of the run. */
        public Integer lane;

        public EventKind kind;
        /** What happened, for example the name of the timer that fired; null if a message was handled. */
        public String name;
        /** The message that was handled. */
        @JsonProperty("message")
        public Integer messageIndex;
        /** The event that caused this one. */
        public Integer cause;

        public List<Mark> marks = new ArrayList<>();
        public List<String> writes = new ArrayList<>();
        public List<String> applied = new ArrayList<>();
        public List<String> traces = new ArrayList<>();
        public List<String> prints = new ArrayList<>();
        /** How the list of events in a report tells this event, in English. */
        public List<String> sentences = new ArrayList<>();
        /** The first records on the disk, if a node restarts. */
        public List<String> disk = new ArrayList<>();
        /** Messages that were never sent, because the server crashed before its disk had synced. */
        public List<String> discarded = new ArrayList<>();
        /** The parts of the server's state that have changed; null for a part that is not known any more. */
        public Map<String, Object> state = new TreeMap<>();

        /** The same for the {@link Variables} of the code under test; null for a row that no longer exists. */
        public Map<String, String> variables = new LinkedHashMap<>();

        /** The objects among these rows that were not read before the event, so that their values may be older. */
        public Set<String> firstRead = new TreeSet<>();

        /** The facts of the replicated state that have changed, by id; null for one that no longer exists. */
        public Map<String, Fact> facts = new LinkedHashMap<>();

        /** If a label names this event: the id by which it does so. Unlike a position, this survives a cut. */
        public Integer anchor;

        /** The names of the {@link Key}s in the commands and chunks that the event sends, receives or applies. */
        public Set<String> keys = new LinkedHashSet<>();

        /** The buckets that these name as a whole. */
        public Set<Integer> buckets = new TreeSet<>();

        /** The gets and writes of clients that the event applies. */
        List<KvCommand> commands = new ArrayList<>();

        /** The keys of these writes, except for those that are known to have had no effect. */
        Set<String> writtenKeys = new TreeSet<>();

        /** Whether the event applies nothing but gets, and writes without an effect. */
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean hasNoEffect;

        /** Whether the server takes itself for the leader, although its group has elected another one since. */
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean isDeposed;

        /** Whether one of the chunks is the first of its handover. */
        boolean hasFirstChunk;

        /** Whether code has run whose source may be shown. */
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean ranCode;

        /** Whether that code has changed a field, or the state of a service. */
        boolean hasChangedState;

        /** The highest lab whose code has run; 0 if none has. */
        int lab;

        /** A hash that is equal for events in which the code of that lab has taken the same branches. */
        long path;

        /** Whether the {@link #variables} of that lab are known both before and after the event. */
        boolean hasKnownFields;

        /** For a key event that stands for a series of equal ones, their number. */
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public int repeats;

        /** Whether the group has already applied, on some server, all entries that this event applies. */
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean appliedBefore;

        /** That code; null if there is none, or if the page has no room for it. */
        public EventCode code;

        static Event of(long time, long number, Integer lane, EventKind kind, String name) {
            Event event = new Event();
            event.time = time;
            event.number = number;
            event.lane = lane;
            event.kind = kind;
            event.name = name;
            return event;
        }

        /** Notes that the present {@link #variables} may have got their values in earlier events. */
        void doubtOriginOfVariables() {
            variables.keySet().forEach(row -> firstRead.add(Variables.objectOf(row)));
        }

        boolean hasMark(MarkKind markKind) {
            return marks.stream().anyMatch(mark -> mark.kind() == markKind);
        }

        void mark(MarkKind markKind, String text) {
            marks.add(new Mark(markKind, text, 0, 0, 0, List.of()));
        }

        void markTerm(MarkKind markKind, String text, long term) {
            marks.add(new Mark(markKind, text, term, 0, 0, List.of()));
        }

        void markEntries(MarkKind markKind, String text, long firstIndex, long lastIndex) {
            marks.add(new Mark(markKind, text, 0, firstIndex, lastIndex, List.of()));
        }
    }

    /** A message with all its copies. */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    static final class SentMessage {
        /** The event that produced the message; null if it is unknown. */
        @JsonProperty("event")
        public Integer sendingEventIndex;

        @JsonInclude
        public int from;

        @JsonInclude
        public int to;

        public String method;

        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean reply;
        /** When it was sent, in microseconds; later than the event if the message had to wait for the disk. */
        @JsonInclude
        public long sent;
        /** The content in the notation of the trace. */
        public String text;
        /** What it carries, in the terms of its lab; null for a message of Raft, whose {@link #text} says that. */
        public String label;

        /** What a {@link Label} says about its topic; null without a label. */
        public Topic topic;

        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean refusal;

        ByteString payload;

        /** The fields by name. */
        public Map<String, String> fields;
        /** The events in which it was handled; several if it was duplicated. */
        public List<Integer> handlingEvents = new ArrayList<>();
        /** Why it was not handled; null if it was handled, or if sending it ended the run with a failure. */
        public String lost;

        /** Whether it was still on its way when the run ended. */
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean inFlight;

        /** Whether {@code request} is a request from the receiver of this reply to its sender. */
        boolean canAnswer(SentMessage request) {
            return !request.reply && request.from == to && request.to == from;
        }
    }

    /**
     * A fault with a duration.
     *
     * @param lane the affected node; null for the network
     * @param from the event with which it begins
     * @param to the event with which it ends; null if it lasts until the end
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Band(Integer lane, String kind, String text, int from, Integer to) {}

    /**
     * A command of a client.
     *
     * @param from the event with the call
     * @param to the event with the result; null if there was none
     * @param result the result; null if there was none, or if {@code text} contains it
     * @param order position of the command in the longest linearization; 0 if the command is not part of it
     * @param stateAfter the value of the key after the command in that linearization
     * @param problem why the result is impossible; null if it is possible
     * @param key the name of the {@link Key} of a get or a write; null for other commands
     */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    record Operation(
            @JsonInclude int lane,
            String text,
            String result,
            @JsonInclude int from,
            Integer to,
            int order,
            String stateAfter,
            String problem,
            String key,
            boolean writes) {

        /** An operation that has just been called. */
        static Operation of(int lane, String text, int from) {
            return new Operation(lane, text, null, from, null, 0, null, null, null, /* writes= */ false);
        }

        Operation on(String newKey, boolean isWrite) {
            return new Operation(lane, text, result, from, to, order, stateAfter, problem, newKey, isWrite);
        }

        Operation between(int call, Integer end) {
            return new Operation(lane, text, result, call, end, order, stateAfter, problem, key, writes);
        }

        Operation withResult(String newResult, int event) {
            return new Operation(lane, text, newResult, from, event, order, stateAfter, problem, key, writes);
        }

        Operation withProblem(String newProblem) {
            return new Operation(lane, text, result, from, to, order, stateAfter, newProblem, key, writes);
        }

        /** This operation in the words of the checker, which contain the result. */
        Operation explainedAs(ExplainedOperation explained) {
            return new Operation(
                    lane,
                    explained.text(),
                    null,
                    from,
                    to,
                    explained.order(),
                    explained.stateAfter(),
                    explained.hasImpossibleResult() ? explained.problem() : null,
                    key,
                    writes);
        }

        /** Adds a mark to the event of each impossible result. Returns the calls and the returns of these operations. */
        static List<Integer> markImpossibleResults(List<Operation> operations, List<Event> events) {
            List<Integer> marked = new ArrayList<>();
            for (Operation each : operations) {
                if (each.problem != null) {
                    Event result = events.get(each.to == null ? each.from : each.to);
                    result.marks.removeIf(mark -> mark.kind() == MarkKind.RESULT);
                    result.mark(MarkKind.REFUSAL, Text.format("page.impossible-result", each.text, each.problem));
                    marked.addAll(each.callAndReturn());
                }
            }
            return marked;
        }

        /** The event with the call and, if there is a result, the event with the result. */
        List<Integer> callAndReturn() {
            return to == null ? List.of(from) : List.of(from, to);
        }
    }

    /** A group has changed the status of a bucket. The {@code words} name this bucket alone. */
    record BucketChange(int event, int bucket, long gid, String status, long version, String words) {}

    /**
     * The group to which a configuration assigns a bucket; 0 if it assigns it to none.
     *
     * @param event the first one that has sent or applied this configuration
     */
    record Owner(int event, long version, int bucket, long gid) {}

    /** A key of the store. {@code bucket} is null if the run has no buckets. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Key(String name, Integer bucket) {}
}
