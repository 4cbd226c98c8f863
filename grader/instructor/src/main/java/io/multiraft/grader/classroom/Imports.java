// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.submission.Commit;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the imports of an assignment have shown besides its attempts.
 *
 * @param lastMillis the time of the newest download. It proves nothing about later uploads
 * @param commits the history of each Git repository, by the name of its folder. Most of these commits have no stored code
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
        Imports all = new Imports(second.lastMillis, new TreeMap<>(first.commits), new TreeMap<>(first.confirmedTimes));
        all.commits.putAll(second.commits);
        all.confirmedTimes.putAll(second.confirmedTimes);
        return all;
    }
}
