// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import io.multiraft.grader.files.Json;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The code of a few events of a run, for those who do not read its page.
 *
 * @param events the marked events, or those with the number that was asked for. They are in their order,
 *     but the one at which the page opens comes last
 * @param listing also has the methods of the page's other events
 * @param lastEvent the number of the last event that was recorded
 * @param question for a run that is stuck, a line for each wait; otherwise null
 * @param mistake the first wrong action, if the finding is only its consequence; otherwise null
 * @param places the lines of one event that a report names, the main one first
 */
public record CodeSummary(
        List<Event> events, Listing listing, long lastEvent, String question, Mistake mistake, List<Place> places) {
    /** A wrong action in the event with this number. The first of the sentences is the headline. */
    public record Mistake(long event, List<String> sentences) {}

    /** An event of {@code node}, or a call of a test without a network; then {@code node} is empty. */
    public record Event(long number, String node, EventCode code) {}

    /** Refuses the content of a damaged file. */
    public CodeSummary {
        Objects.requireNonNull(events, "events");
        places = Objects.requireNonNullElse(places, List.of());
    }

    /** The file with the summary of the run whose trace or page is {@code file}. */
    public static Path fileBeside(Path file) {
        return file.resolveSibling(
                file.getFileName().toString().replaceFirst("(\\.trace\\.txt|\\.html)?$", ".code.json"));
    }

    /** The summary of the run whose trace or page is {@code file}; empty if there is none that can be read. */
    public static Optional<CodeSummary> readBeside(Path file) {
        try {
            return Optional.of(Json.read(fileBeside(file), CodeSummary.class));
        } catch (UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /** Whether the test has no network, so that its steps are called "calls" instead of "events". */
    public boolean countsCalls() {
        return events.stream().anyMatch(event -> event.node().isEmpty());
    }

    /** The event of the {@link #places}; empty if there are none. */
    public Optional<Event> mainEvent() {
        return events.reversed().stream()
                .filter(event ->
                        !places.isEmpty() && event.number() == places.getFirst().event())
                .findFirst();
    }

    public Listing.Method methodOf(EventCode.Call call) {
        return listing.methods().get(call.method());
    }
}
