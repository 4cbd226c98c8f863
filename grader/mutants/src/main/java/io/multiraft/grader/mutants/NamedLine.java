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
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Where the line lies that the report on a mutant names first. */
public enum NamedLine {
    /** In a method that the patch has changed. */
    CHANGED_METHOD,
    /** In another method. */
    ELSEWHERE,
    /** The report names no line. */
    NONE,
    /** A line of the report has not run in a marked event of the page, or the page shows another text for it. */
    NOT_ON_PAGE;

    /** {@code changedFiles} has the new content of each file of the reference that the patch changes. */
    static NamedLine of(List<Place> places, JsonNode timeline, Map<Path, String> changedFiles) {
        if (places.isEmpty()) {
            return NONE;
        } else if (!places.stream().allMatch(place -> isOnPage(place, timeline))) {
            return NOT_ON_PAGE;
        }
        Place first = places.getFirst();
        boolean isChanged = changedFiles.entrySet().stream()
                .filter(file -> file.getKey().endsWith(first.path()))
                .anyMatch(file -> isInChangedMethod(first.line(), file.getKey(), file.getValue()));
        return isChanged ? CHANGED_METHOD : ELSEWHERE;
    }

    private static boolean isOnPage(Place place, JsonNode timeline) {
        return timeline.path("keyEvents")
                .valueStream()
                .map(position -> timeline.path("events").path(position.asInt()))
                .filter(event -> event.path("number").asLong() == place.event())
                .flatMap(event -> event.path("code").path("calls").valueStream())
                .filter(call -> call.path("ran").valueStream().anyMatch(line -> line.asInt() == place.line()))
                .map(call -> timeline.at("/listing/methods/" + call.path("method").asInt()))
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
