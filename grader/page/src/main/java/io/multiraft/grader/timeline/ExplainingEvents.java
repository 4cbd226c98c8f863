// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.Mark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the key events: those that explain a violation. The message of a violation, called its <em>facts</em>, names
 * servers, terms and log entries. The events that involve these are the key events. If the violation is that something
 * has not happened ({@link Property#LIVENESS}), the key events are those in which each server last made progress.
 */
final class ExplainingEvents {
    private static final Pattern TERM = Pattern.compile("\\bterms? (\\d+)");
    private static final Pattern ENTRY = Pattern.compile("\\b(?:index|indices|entry|entries|up to) (\\d+)");

    private static final Pattern BUCKET = Pattern.compile("\\bbucket (\\d+)");

    /** For each lane and kind of mark, at most this many events become key events. The latest ones are chosen. */
    private static final int MAX_PER_KIND = 2;

    private static final int MAX_EVENTS = 12;

    /** Numbers with this many digits may not fit into a long. They can only come from the code under test. */
    private static final int TOO_MANY_DIGITS = 19;

    /** Kinds of marks that do not count as progress of a server. */
    private static final Set<String> NO_PROGRESS = Set.of("refusal", "ignored", "compact");

    /** The kinds of marks that can explain a violation of each property. */
    private static final Map<Property, Set<String>> MARK_KINDS = new EnumMap<>(Map.ofEntries(
            Map.entry(Property.VOTE_ONCE, Set.of("vote", "candidate")),
            Map.entry(Property.ELECTION_SAFETY, Set.of("leader", "vote", "candidate")),
            Map.entry(Property.LOG_MATCHING, Set.of("append", "truncate", "leader")),
            Map.entry(Property.LEADER_COMPLETENESS, Set.of("commit", "append", "truncate", "leader", "vote")),
            Map.entry(Property.STATE_MACHINE_SAFETY, Set.of("apply", "commit", "truncate", "snapshot")),
            Map.entry(Property.APPLY_ORDER, Set.of("apply", "snapshot", "restart")),
            Map.entry(Property.MONOTONICITY, Set.of("term", "candidate", "leader", "commit", "restart")),
            Map.entry(Property.DURABILITY, Set.of("vote", "append", "truncate", "crash", "restart", "snapshot")),
            Map.entry(Property.CONFIG_HISTORY, Set.of("apply")),
            Map.entry(Property.EXACTLY_ONCE, Set.of("apply", "bucket")),
            Map.entry(Property.SINGLE_OWNER, Set.of("apply", "bucket")),
            Map.entry(Property.HANDOVER, Set.of("apply", "bucket"))));

    /** Properties whose violation can be visible in the results that clients get. */
    private static final Set<Property> SEEN_BY_CLIENTS = EnumSet.of(
            Property.LINEARIZABILITY,
            Property.EXACTLY_ONCE,
            Property.HANDOVER,
            Property.SINGLE_OWNER,
            Property.AVAILABILITY,
            Property.CONFIG_HISTORY,
            Property.PROTOCOL);

    private final List<Lane> lanes;
    private final List<Event> events;
    private final ClientOperations operations;

    ExplainingEvents(List<Lane> lanes, List<Event> events, ClientOperations operations) {
        this.lanes = lanes;
        this.events = events;
        this.operations = operations;
    }

    /**
     * Finds the key events in chronological order.
     *
     * @param current the event during which the violation was noticed
     */
    List<Integer> find(Throwable thrown, int current) {
        Property property = thrown instanceof Violation violation ? violation.property() : null;
        TreeSet<Integer> found = new TreeSet<>();
        String facts = String.valueOf(thrown.getMessage());
        if (SEEN_BY_CLIENTS.contains(property)) {
            found.addAll(operations.relatedEvents(facts));
        }
        if (current >= 0 && (wasThrownByEvent(thrown) || (found.isEmpty() && property != Property.LIVENESS))) {
            found.add(current);
        }
        if (facts.contains("snapshot")) {
            addLastSnapshot(found);
        }
        if (property == Property.LIVENESS) {
            addLastProgress(found);
        } else if (MARK_KINDS.containsKey(property)) {
            Facts named = Facts.of(facts, lanes);
            addNamedEvents(found, MARK_KINDS.get(property), named);
            if (property == Property.ELECTION_SAFETY) {
                addVotesOfOtherTerms(found, named);
            }
        }
        return new ArrayList<>(found);
    }

    /** Whether the exception was thrown while the simulation handled an event, and not by a later check of the test. */
    private static boolean wasThrownByEvent(Throwable thrown) {
        for (StackTraceElement frame : thrown.getStackTrace()) {
            if (frame.getClassName().equals(Simulation.class.getName())
                    && frame.getMethodName().equals("step")) {
                return true;
            }
        }
        return false;
    }

    /** Adds the last installed snapshot: it may have caused a wrong state that is noticed only much later. */
    private void addLastSnapshot(Set<Integer> found) {
        for (int i = events.size() - 1; i >= 0; i--) {
            if (events.get(i).marks.stream().anyMatch(mark -> mark.kind().equals("snapshot"))) {
                found.add(i);
                return;
            }
        }
    }

    private void addLastProgress(Set<Integer> found) {
        Set<Integer> seen = new HashSet<>();
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            if (event.lane != null
                    && lanes.get(event.lane).role().equals("server")
                    && event.marks.stream().anyMatch(mark -> !NO_PROGRESS.contains(mark.kind()))
                    && seen.add(event.lane)) {
                found.add(i);
            }
        }
    }

    private void addNamedEvents(Set<Integer> found, Set<String> kinds, Facts facts) {
        Map<String, Integer> counts = new HashMap<>();
        for (int i = events.size() - 1; i >= 0 && found.size() < MAX_EVENTS; i--) {
            Event event = events.get(i);
            for (Mark mark : event.marks) {
                if (kinds.contains(mark.kind())
                        && facts.mention(event.lane, mark)
                        && counts.merge(event.lane + mark.kind(), 1, Integer::sum) <= MAX_PER_KIND) {
                    found.add(i);
                }
            }
        }
        if (!found.isEmpty()) {
            addRestarts(found, facts.lanes());
        }
    }

    /**
     * Adds each server's last vote that is for a candidate named in the facts, but in a term that they do not name. The
     * candidate may have counted such a vote from an earlier election.
     */
    private void addVotesOfOtherTerms(Set<Integer> found, Facts facts) {
        Set<Integer> voters = new HashSet<>();
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            if (event.marks.stream().anyMatch(mark -> facts.mentionCandidateOfOtherTerm(mark, lanes))
                    && voters.add(event.lane)) {
                found.add(i);
            }
        }
    }

    /**
     * Adds the restarts of the named servers between the first and the last key event. State that was lost in a restart
     * may explain the violation.
     */
    private void addRestarts(Set<Integer> found, Set<Integer> namedLanes) {
        for (int i = Collections.min(found); i < Collections.max(found); i++) {
            Event event = events.get(i);
            if (event.kind.equals("start") && event.cause != null && namedLanes.contains(event.lane)) {
                found.add(i);
            }
        }
    }

    /** What the facts of a violation name. */
    private record Facts(Set<Integer> lanes, Set<Long> terms, Set<Long> entries, Set<Long> buckets) {

        static Facts of(String text, List<Lane> lanes) {
            Set<Integer> namedLanes = new HashSet<>();
            for (int lane = 0; lane < lanes.size(); lane++) {
                String name = Pattern.quote(lanes.get(lane).name());
                if (Pattern.compile("\\b" + name + "\\b").matcher(text).find()) {
                    namedLanes.add(lane);
                }
            }
            return new Facts(namedLanes, numbers(TERM, text), numbers(ENTRY, text), numbers(BUCKET, text));
        }

        private static Set<Long> numbers(Pattern pattern, String text) {
            return pattern.matcher(text)
                    .results()
                    .map(match -> match.group(1))
                    .filter(digits -> digits.length() < TOO_MANY_DIGITS)
                    .map(Long::valueOf)
                    .collect(Collectors.toSet());
        }

        /** Whether {@code mark} is a vote for a server that the facts name, in a term that they do not name. */
        boolean mentionCandidateOfOtherTerm(Mark mark, List<Lane> allLanes) {
            return mark.kind().equals("vote")
                    && !terms.contains(mark.term())
                    && lanes.stream()
                            .anyMatch(lane -> mark.text()
                                    .startsWith(
                                            "votes for " + allLanes.get(lane).name() + " "));
        }

        /**
         * Whether {@code mark} fits one of the servers, one of the terms and one of the entries that the facts name.
         * For a mark of kind "bucket", only the bucket numbers matter.
         */
        boolean mention(Integer lane, Mark mark) {
            if (mark.kind().equals("bucket")) {
                return buckets.stream()
                        .anyMatch(bucket -> mark.text().matches(".*buckets? [\\d, ]*\\b" + bucket + "\\b.*"));
            }
            boolean isAnyServer = lanes.isEmpty() && !(terms.isEmpty() && entries.isEmpty());
            return (isAnyServer || lanes.contains(lane))
                    && (mark.term() == 0 || terms.isEmpty() || terms.contains(mark.term()))
                    && (mark.firstIndex() == 0
                            || entries.isEmpty()
                            || entries.stream()
                                    .anyMatch(entry -> mark.firstIndex() <= entry && entry <= mark.lastIndex()));
        }
    }
}
