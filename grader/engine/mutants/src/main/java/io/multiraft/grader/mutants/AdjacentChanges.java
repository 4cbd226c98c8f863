// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Chunk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A three-way merge that accepts changes of adjacent lines, which Git reports as a conflict. */
final class AdjacentChanges {
    private AdjacentChanges() {}

    /**
     * Returns {@code base} with the changes of both versions; empty if they change the same line. Where both only add
     * lines at the same place, those of {@code first} come first.
     */
    static Optional<String> merge(String base, String first, String second) {
        List<String> lines = base.lines().toList();
        List<AbstractDelta<String>> changes = new ArrayList<>();
        changes.addAll(DiffUtils.diff(lines, first.lines().toList()).getDeltas());
        changes.addAll(DiffUtils.diff(lines, second.lines().toList()).getDeltas());
        Comparator<Chunk<String>> byPosition = Comparator.comparingInt(Chunk::getPosition);
        changes.sort(Comparator.comparing(AbstractDelta::getSource, byPosition.thenComparingInt(Chunk::size)));

        List<String> merged = new ArrayList<>();
        int nextLine = 0;
        for (AbstractDelta<String> change : changes) {
            Chunk<String> replaced = change.getSource();
            if (replaced.getPosition() < nextLine) {
                return Optional.empty();
            }
            merged.addAll(lines.subList(nextLine, replaced.getPosition()));
            merged.addAll(change.getTarget().getLines());
            nextLine = replaced.getPosition() + replaced.size();
        }
        merged.addAll(lines.subList(nextLine, lines.size()));
        return Optional.of(String.join("\n", merged) + "\n");
    }
}
