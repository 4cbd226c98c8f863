// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.Repositories.MINE;
import static io.multiraft.grader.cluster.Repositories.REFERENCE;

import io.multiraft.grader.cluster.CodeRecord.Knowledge;
import io.multiraft.grader.cluster.CodeRecord.Writer;
import io.multiraft.grader.load.Layer;
import io.multiraft.host.rpc.Code;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A layer that has stored something in {@code data}, and which code may therefore run it.
 *
 * @param writers what each directory has recorded, the best known one first; at least one
 */
record StoredLayer(Path data, Layer layer, List<Writer> writers) {
    /** Empty if the layer has stored nothing. */
    static Optional<StoredLayer> in(Path data, Layer layer, List<CodeRecord> records) {
        List<Writer> writers = records.stream()
                .map(record -> record.layers().get(layer.label()))
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(Writer::known))
                .distinct()
                .toList();
        return writers.isEmpty() ? Optional.empty() : Optional.of(new StoredLayer(data, layer, writers));
    }

    Writer writer() {
        return writers.getFirst();
    }

    /** Where the repository of the {@link #writer} is now; empty if it is gone, or was not recorded. */
    Optional<String> findRepository() {
        return findRepository(writer());
    }

    private Optional<String> findRepository(Writer writer) {
        if (writer.repository().isEmpty() || writer.repository().equals(REFERENCE)) {
            return Optional.of(writer.repository()).filter(REFERENCE::equals);
        }
        // Data that was inside its repository has been moved or copied with it. If the record does not say whether it
        // was, only equal sources show that.
        return Repositories.around(data, layer)
                .filter(around ->
                        Objects.requireNonNullElseGet(writer.containsData(), () -> hasSources(around, writer)))
                .or(() -> Optional.of(writer.repository())
                        .filter(recorded ->
                                Repositories.versionIn(recorded, layer).isPresent()))
                .or(() -> Optional.of(Repositories.of(MINE)).filter(mine -> hasSources(mine, writer)));
    }

    private boolean hasSources(String repository, Writer writer) {
        return Repositories.versionIn(repository, layer).equals(Optional.of(writer.version()));
    }

    /** Whether {@code repository} may run on all directories. The user can vouch for it by naming it in an option. */
    boolean admits(String repository, boolean isNamed) {
        return writers.stream().allMatch(writer -> switch (writer.known()) {
            case REPOSITORY -> isRepositoryOf(writer, repository) || (isNamed && mayHaveMovedTo(writer, repository));
            case SOME_LEARNER -> !repository.equals(REFERENCE);
            case NOTHING -> true;
        });
    }

    private boolean isRepositoryOf(Writer writer, String repository) {
        return repository.equals(writer.repository())
                || findRepository(writer).equals(Optional.of(repository))
                || hasSources(repository, writer);
    }

    private boolean mayHaveMovedTo(Writer writer, String repository) {
        boolean mayBeCopy = writer.containsData() == null
                && Repositories.around(data, layer).equals(Optional.of(repository));
        return !repository.equals(REFERENCE)
                && !writer.repository().equals(REFERENCE)
                && (mayBeCopy || findRepository(writer).isEmpty());
    }

    /** Whether the record names no repository, but only {@code usual} can have written it. */
    boolean canOnlyBeOf(String usual) {
        return writer().repository().isEmpty() && usual.equals(REFERENCE) == (writer().known() == Knowledge.NOTHING);
    }

    boolean hadOtherSourcesThan(Code code) {
        return writers.stream().anyMatch(writer -> writer.hadOtherSourcesThan(code));
    }
}
