// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Repositories;
import io.multiraft.grader.classroom.download.Repository;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.CommitGraph;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the imports of an assignment have shown besides its attempts.
 *
 * @param lastMillis the time of the newest download. It proves nothing about later uploads
 * @param commits the first parents of each Git repository, by its name. Only release 3.0.0 has written them; see {@link #repositoriesOf}
 * @param confirmedTimes by student, the time in Moodle's worksheet when the instructor has confirmed the upload with {@code --assign}
 */
public record Imports(
        long lastMillis, SortedMap<String, List<Commit>> commits, SortedMap<String, String> confirmedTimes) {
    /** The facts of both, either of which may be null. Where they differ, those of the newer download count. */
    static Imports united(Imports first, Imports second) {
        if (first == null || second == null) {
            return first == null ? second : first;
        } else if (first.lastMillis > second.lastMillis) {
            return united(second, first);
        }
        Imports all = new Imports(second.lastMillis, new TreeMap<>(), new TreeMap<>(first.confirmedTimes));
        all.confirmedTimes.putAll(second.confirmedTimes);
        return all;
    }

    /** The repositories in a folder of release 3.0.0, in which each of the {@code labs} has its own copy of their histories. */
    static Repositories repositoriesOf(Collection<GradedAssignment> labs) {
        List<Repository> all = new ArrayList<>();
        for (GradedAssignment lab : labs) {
            Map<String, Origin> origins = new TreeMap<>();
            lab.facts().attempts().forEach(attempt -> origins.put(attempt.file(), attempt.origin()));
            Imports imports = lab.facts().imports();
            origins.forEach((name, origin) -> {
                List<Commit> commits = imports == null ? List.of() : imports.commits.getOrDefault(name, List.of());
                if (!commits.isEmpty()) {
                    all.add(new Repository(
                            name,
                            origin.download(),
                            /* origin= */ null,
                            CommitGraph.linear(commits),
                            new TreeMap<>(Map.of(lab.name(), commits.getLast().id())),
                            origin.namedOwner(),
                            /* firstMillis= */ 0,
                            imports.lastMillis));
                }
            });
        }
        return new Repositories(all);
    }
}
