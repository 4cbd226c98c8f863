// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects what is wrong with the code of all layers, so that one message names all options that a start needs. */
final class CodeRefusal {
    private static final String NEW_PLACE = "FOLDER";
    private static final String UNKNOWN_CODE = "IMPL";

    private final Map<Layer, String> options = new EnumMap<>(Layer.class);
    private final Map<Layer, String> otherCode = new EnumMap<>(Layer.class);
    private final Map<String, List<String>> labsOfGoneRepositories = new LinkedHashMap<>();
    private final List<String> unrecordedLabs = new ArrayList<>();
    private final List<String> mixedLabs = new ArrayList<>();

    /** Notes that the code which was chosen for {@code stored} may not run, or that none could be chosen. */
    void add(StoredLayer stored) {
        Layer layer = stored.layer();
        Optional<String> repository = stored.findRepository();
        if (repository.isPresent() && !stored.admits(repository.get(), /* isNamed= */ true)) {
            mixedLabs.add(layer.lab());
        } else if (repository.isPresent()) {
            otherCode.put(layer, Repositories.implementationOf(repository.get()));
            options.put(layer, otherCode.get(layer));
        } else if (stored.writer().repository().isEmpty()) {
            unrecordedLabs.add(layer.lab());
            options.put(layer, UNKNOWN_CODE);
        } else {
            labsOfGoneRepositories
                    .computeIfAbsent(stored.writer().repository(), any -> new ArrayList<>())
                    .add(layer.lab());
            options.put(layer, NEW_PLACE);
        }
    }

    /** Notes an option that was right, and that the next attempt needs again. */
    void keepOption(Layer layer, String implementation) {
        options.put(layer, implementation);
    }

    /** Throws a {@link CannotRunException} if a problem was added. */
    void throwIfAny(Path data) {
        if (!mixedLabs.isEmpty()) {
            throw new CannotRunException(Text.format("cluster.written-by-several", data, Text.list(mixedLabs)));
        } else if (otherCode.isEmpty() && labsOfGoneRepositories.isEmpty() && unrecordedLabs.isEmpty()) {
            return;
        }
        List<Text> sentences = new ArrayList<>(List.of(Text.of("cluster.needs-its-code", data)));
        if (!otherCode.isEmpty()) {
            sentences.add(Text.of("cluster.written-by-other-code", ServerCode.describe(otherCode)));
        }
        labsOfGoneRepositories.forEach(
                (repository, labs) -> sentences.add(Text.of("cluster.code-is-gone", Text.list(labs), repository)));
        if (!unrecordedLabs.isEmpty()) {
            sentences.add(Text.of("cluster.unknown-code", Text.list(unrecordedLabs)));
        }
        sentences.addAll(advice());
        throw new CannotRunException(Text.sentences(sentences).shown());
    }

    private List<Text> advice() {
        String words = options.entrySet().stream()
                .map(each -> "--" + each.getKey().label() + " " + CommandLines.quoted(each.getValue()))
                .collect(Collectors.joining(" "));
        return List.of(
                Text.of("cluster.choose-code", words),
                labsOfGoneRepositories.isEmpty() ? Text.EMPTY : Text.of("cluster.meaning-of-folder"),
                unrecordedLabs.isEmpty() ? Text.EMPTY : Text.of("cluster.meaning-of-impl"),
                Text.of("cluster.other-code-needs-folder"));
    }
}
