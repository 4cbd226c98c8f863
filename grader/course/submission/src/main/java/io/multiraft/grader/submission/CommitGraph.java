// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.graph.Traverser;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The commits of a Git repository, without their content.
 *
 * @param commits by their hashes
 * @param tags the hash that each tag names
 */
public record CommitGraph(SortedMap<String, Node> commits, SortedMap<String, String> tags) {
    private static final int MIN_PREFIX_LENGTH = 4;

    /**
     * One commit.
     *
     * @param time the date of the committer, in ISO 8601 and UTC
     * @param authored the date of the author, which a rebase keeps
     * @param parents the id of {@link Commit#CUT_OFF} stands for those that a shallow clone lacks
     * @param changesCode false if it has the same code as a parent. That one is then the first of the {@code parents}
     * @param onDefaultBranch whether it is an ancestor of the default branch, or has ever been one
     */
    public record Node(
            String time, String authored, List<String> parents, boolean changesCode, boolean onDefaultBranch) {
        Node placed(boolean isOnDefaultBranch) {
            return new Node(time, authored, parents, changesCode, isOnDefaultBranch);
        }

        /** A shallow clone knows less about a commit than a complete one. */
        private Node updatedBy(Node newer) {
            return (newer.parents.contains(Commit.CUT_OFF.id()) ? this : newer)
                    .placed(onDefaultBranch || newer.onDefaultBranch);
        }
    }

    /** The history in which each of these {@code commits} is the parent of the next one. */
    public static CommitGraph linear(List<Commit> commits) {
        SortedMap<String, Node> nodes = new TreeMap<>();
        List<String> parents = List.of();
        for (Commit commit : commits) {
            nodes.put(commit.id(), new Node(commit.time(), commit.time(), parents, true, true));
            parents = List.of(commit.id());
        }
        nodes.remove(Commit.CUT_OFF.id());
        return new CommitGraph(nodes, new TreeMap<>());
    }

    /** These commits and those of a {@code newer} clone. A commit stays even if a forced push has removed it there. */
    public CommitGraph with(CommitGraph newer) {
        CommitGraph all = new CommitGraph(new TreeMap<>(commits), new TreeMap<>(tags));
        newer.commits.forEach((id, node) -> all.commits.merge(id, node, Node::updatedBy));
        all.tags.putAll(newer.tags);
        return all;
    }

    /** Whether it has the commit with this hash. */
    public boolean has(String id) {
        return commits.containsKey(id);
    }

    /** The hashes of these commits and of all their ancestors. */
    Set<String> ancestorsOf(Collection<String> ids) {
        return ImmutableSet.copyOf(Traverser.forGraph(this::parentsOf).breadthFirst(ids));
    }

    private List<String> parentsOf(String id) {
        return has(id) ? commits.get(id).parents() : List.of();
    }

    /** The commit that has brought the code of the commit {@code id}: that one, or its nearest ancestor that changes code. */
    public Commit sourceOf(String id) {
        String source = id;
        while (!commits.get(source).changesCode() && has(Iterables.getFirst(parentsOf(source), ""))) {
            source = parentsOf(source).get(0);
        }
        return new Commit(source, commits.get(source).time());
    }

    /**
     * The {@linkplain #sourceOf sources} of those commits of the default branch that have no descendant in their own window, nor in
     * an earlier one. The result has {@link Commit#CUT_OFF} if a missing commit could be among them.
     *
     * @param windowAt the number of the window that contains a time; 0 for the first one
     */
    public List<Commit> lastOfWindows(ToDoubleFunction<String> windowAt) {
        Map<String, Double> windows = new LinkedHashMap<>();
        Maps.filterValues(commits, Node::onDefaultBranch).entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparing(Node::time)))
                .forEach(commit -> windows.put(
                        commit.getKey(),
                        windowAt.applyAsDouble(commit.getValue().time())));
        Map<String, Double> continued = firstWindowsOfDescendants(windows);
        Stream<Commit> missing = Stream.of(Commit.CUT_OFF).filter(cut -> continued.getOrDefault(cut.id(), 0.0) > 0);
        Stream<Commit> last = windows.keySet().stream()
                .filter(id -> continued.getOrDefault(id, Double.POSITIVE_INFINITY) > windows.get(id))
                .map(this::sourceOf);
        return Stream.concat(missing, last).distinct().toList();
    }

    /** For each commit that has descendants, the first window with one of them. {@code windows} must be in ascending order. */
    private Map<String, Double> firstWindowsOfDescendants(Map<String, Double> windows) {
        Map<String, Double> first = new HashMap<>();
        windows.forEach((id, window) -> {
            Deque<String> ancestors = new ArrayDeque<>(parentsOf(id));
            while (!ancestors.isEmpty()) {
                String ancestor = ancestors.pop();
                if (first.putIfAbsent(ancestor, window) == null) {
                    ancestors.addAll(parentsOf(ancestor));
                }
            }
        });
        return first;
    }

    /** The sources of the commits that {@code name} can mean, as a tag or as the beginning of a hash. */
    public List<Commit> named(String name) {
        if (tags.containsKey(name)) {
            return List.of(sourceOf(tags.get(name)));
        }
        return commits.keySet().stream()
                .filter(id -> name.length() >= MIN_PREFIX_LENGTH && id.startsWith(Ascii.toLowerCase(name)))
                .map(this::sourceOf)
                .toList();
    }
}
