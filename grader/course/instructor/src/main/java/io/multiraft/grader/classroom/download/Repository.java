// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.multiraft.grader.submission.CommitGraph;
import io.multiraft.grader.submission.GitClone;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What all imports of a term have shown of one Git repository.
 *
 * @param name its path in the download
 * @param download in which it was last seen
 * @param origin as in {@link GitClone}; null if only release 3.0.0 has imported it
 * @param heads by assignment, the newest commit at the last import for it. Only these assignments are handed in with it
 * @param owner the student or team that the instructor has named; null if its name tells the owner
 * @param firstMillis the time of the first download that had it
 * @param lastMillis the time of the newest one. It proves nothing about later commits
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Repository(
        String name,
        String download,
        String origin,
        CommitGraph graph,
        SortedMap<String, String> heads,
        String owner,
        long firstMillis,
        long lastMillis) {
    /** The repository as one import for {@code assignment} shows it. */
    public static Repository of(
            String name, String download, GitClone clone, String assignment, String owner, long millis) {
        SortedMap<String, String> heads = new TreeMap<>(Map.of(assignment, clone.head()));
        return new Repository(name, download, clone.origin(), clone.graph(), heads, owner, millis, millis);
    }

    /** Whether an upload with this path may be this repository. */
    public boolean isCalled(String file) {
        return AssignedFile.isSamePath(name, file);
    }

    /**
     * Whether {@code other} continues this repository, or is an older clone of it. A name is not enough, because a course may
     * have a repository for each assignment. After a forced push, only the place and the origin are still the same.
     */
    public boolean isSameAs(Repository other) {
        return isCalled(other.name)
                && (heads.values().stream().anyMatch(other.graph::has)
                        || other.heads.values().stream().anyMatch(graph::has)
                        || (download.equals(other.download) && origin != null && origin.equals(other.origin)));
    }

    /** This repository with what a {@code later} import has shown. */
    Repository with(Repository later) {
        SortedMap<String, String> allHeads = new TreeMap<>(heads);
        allHeads.putAll(later.heads);
        return new Repository(
                later.name,
                later.download,
                later.origin == null ? origin : later.origin,
                later.origin == null ? later.graph.with(graph) : graph.with(later.graph),
                allHeads,
                later.owner == null ? owner : later.owner,
                firstMillis,
                Math.max(lastMillis, later.lastMillis));
    }
}
