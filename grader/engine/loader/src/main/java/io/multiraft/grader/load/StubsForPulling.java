// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import java.util.List;
import java.util.Set;

/**
 * The skeleton of lab 4 pulls buckets, but a design may push them. Such a design never writes the methods that request
 * chunks and deletions, so they are no gaps in its code, and no report may name them.
 */
final class StubsForPulling {
    private static final Set<String> METHODS = Set.of(
            "BucketPuller.sendRequests",
            "DeletionRequester.sendRequests",
            "GroupState.scheduleDeletion",
            "GroupState.confirmDeletion");

    private StubsForPulling() {}

    /** Those of the {@code marked} methods of {@code tree} that its design does not need. */
    static List<UnwrittenMethod> unneededAmong(List<UnwrittenMethod> marked, SourceTree tree) {
        List<UnwrittenMethod> stubs =
                marked.stream().filter(gap -> METHODS.contains(gap.name())).toList();
        return !stubs.isEmpty() && pushes(tree) ? stubs : List.of();
    }

    private static boolean pushes(SourceTree tree) {
        return tree.files().stream().anyMatch(file -> new SourceMethods(file).mentions("getPushMethod"));
    }
}
