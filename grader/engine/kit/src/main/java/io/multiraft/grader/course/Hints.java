// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import io.multiraft.grader.check.Finding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * All hints for students. Each lab has a resource like {@code hints-lab1.toml}, and {@code hints.toml} has those for
 * mistakes that are possible in all labs.
 */
public final class Hints {
    private static final String GENERAL = "hints";

    private static final Map<String, List<Hint>> FILES = new ConcurrentHashMap<>();

    private Hints() {}

    private static Stream<Hint> file(String name) {
        return FILES.computeIfAbsent(name, Hints::read).stream();
    }

    private static List<Hint> read(String name) {
        return LabDescription.readToml(Hints.class.getResource(name + ".toml")).properties().stream()
                .map(table -> new Hint(name + "." + table.getKey(), table.getValue()))
                .toList();
    }

    /** The general hints, those of {@code lab}, those of the labs before it, and the general fallbacks. */
    private static Stream<Hint> upTo(String lab) {
        return Streams.concat(
                file(GENERAL).filter(hint -> !hint.isFallback()),
                LabDescription.ALL.reversed().stream()
                        .map(LabDescription::name)
                        .dropWhile(name -> !name.equals(lab))
                        .flatMap(name -> file(GENERAL + "-" + name)),
                file(GENERAL).filter(Hint::isFallback));
    }

    static Stream<Hint> all() {
        return upTo(LabDescription.ALL.getLast().name());
    }

    /** The rules of {@code step} for which each method is that of a hint, such as {@code RaftLog.append}. */
    public static SetMultimap<String, String> rulesByMethod(LabStep step) {
        SetMultimap<String, String> rules = HashMultimap.create();
        all().filter(hint -> step.rules().containsAll(hint.cites()))
                .forEach(hint -> hint.method().ifPresent(method -> rules.putAll(method, hint.cites())));
        return rules;
    }

    /** The hint with this id, if there is one. */
    public static Optional<Hint> withId(String id) {
        return all().filter(hint -> hint.id().equals(id)).findFirst();
    }

    /** The hint that explains how to begin {@code step}. */
    public static Hint forStep(String step) {
        LabStep begun = LabStep.named(step);
        return upTo(begun.lab())
                .filter(hint -> hint.begins(begun))
                .findFirst()
                .orElseGet(() -> withId("hints.begin").orElseThrow());
    }

    /** The first hint that applies to {@code finding} in the given step and test. The last one admits that it knows no cause. */
    public static Hint forFinding(Finding finding, String step, String test) {
        LabStep failed = LabStep.named(step);
        return upTo(failed.lab())
                .filter(hint -> hint.appliesTo(finding, failed, test))
                .findFirst()
                .orElseThrow();
    }

    /**
     * What the book does differently, if its code can lead to {@code finding}. A resource like {@code book-lab4.toml}
     * selects the findings in the same way as hints do. A report has the note only if it is {@linkplain Hint#isExact exact}.
     */
    public static Optional<Hint> aboutBook(Finding finding, LabStep step, String test) {
        return notesAboutBook(step.lab())
                .filter(note -> note.appliesTo(finding, step, test))
                .findFirst();
    }

    /** The id of each is its key in the catalogue. */
    public static Stream<Hint> notesAboutBook(String lab) {
        return Hints.class.getResource("book-" + lab + ".toml") == null ? Stream.empty() : file("book-" + lab);
    }
}
