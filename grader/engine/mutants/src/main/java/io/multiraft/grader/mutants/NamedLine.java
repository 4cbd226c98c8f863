// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.fasterxml.jackson.annotation.JsonValue;
import com.github.javaparser.ast.body.CallableDeclaration;
import io.multiraft.grader.code.Place;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Where the line lies that the report on a mutant names first. */
public enum NamedLine {
    /** In a method that the patch has changed. */
    CHANGED_METHOD,
    /** In another method, but a further line of the report lies in a changed one. */
    FURTHER_LINE,
    /** All lines of the report lie in other methods. */
    ELSEWHERE,
    /** The report names no line. */
    NONE,
    /** A line of the report has not run in a marked event of the page, or the page shows another text for it. */
    NOT_ON_PAGE;

    /** {@code changedFiles} has the new content of each file of the reference that the patch changes. */
    static NamedLine of(List<Place> places, JsonNode timeline, Map<Path, String> changedFiles) {
        List<Place> all = places.stream()
                .flatMap(place -> Stream.concat(Stream.of(place), place.callers().stream()))
                .toList();
        Predicate<Place> isChanged = place -> changedFiles.entrySet().stream()
                .filter(file -> file.getKey().endsWith(place.path()))
                .anyMatch(file -> isInChangedMethod(place.line(), file.getKey(), file.getValue()));
        if (all.isEmpty()) {
            return NONE;
        } else if (!all.stream().allMatch(place -> isOnPage(place, timeline))) {
            return NOT_ON_PAGE;
        } else if (isChanged.test(all.getFirst())) {
            return CHANGED_METHOD;
        }
        return all.stream().anyMatch(isChanged) ? FURTHER_LINE : ELSEWHERE;
    }

    private static boolean isOnPage(Place place, JsonNode timeline) {
        return timeline.path("keyEvents")
                .valueStream()
                .map(position -> timeline.path("events").path(position.asInt()))
                .filter(event -> event.path("number").asLong() == place.event())
                .flatMap(event -> event.path("code").path("calls").valueStream())
                .filter(call -> call.path("ran").valueStream().anyMatch(line -> line.asInt() == place.line()))
                .map(call ->
                        timeline.at("/listing/methods/" + call.path("method").asInt()))
                .anyMatch(method -> method.path("path").asString().equals(place.path())
                        && place.statement()
                                .contains(method.at("/source/" + place.line())
                                        .asString()
                                        .strip()));
    }

    private static boolean isInChangedMethod(int line, Path original, String patched) {
        List<String> unchanged = Files.exists(original)
                ? methodsOf(TextFile.read(original)).map(Object::toString).toList()
                : List.of();
        return methodsOf(patched)
                .filter(method -> method.getBegin().orElseThrow().line <= line
                        && line <= method.getEnd().orElseThrow().line)
                .anyMatch(method -> !unchanged.contains(method.toString()));
    }

    private static Stream<CallableDeclaration<?>> methodsOf(String source) {
        return JavaSyntax.parse(source).getResult().orElseThrow().stream()
                .flatMap(node -> node instanceof CallableDeclaration<?> method ? Stream.of(method) : Stream.empty());
    }

    @Override
    @JsonValue
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
