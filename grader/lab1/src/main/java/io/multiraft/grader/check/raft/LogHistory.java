// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import java.util.stream.Stream;

/**
 * Remembers whether a server's log has been restored, compacted or replaced. If the server then acts as if it had
 * another log, no observer can tell whether it has misjudged a message, or whether that operation has damaged the log.
 */
public final class LogHistory {
    /** The rule of the latest operation of the highest step; null if the server has only appended and removed entries. */
    private String rule;

    private boolean hasRemovedEntries;

    /** The server had to remove entries after a conflict. */
    public void removedEntries() {
        hasRemovedEntries = true;
    }

    public boolean hasRemovedEntries() {
        return hasRemovedEntries;
    }

    public void restarted() {
        add(hasRemovedEntries ? "1C.4" : "1C.3");
    }

    public void compacted() {
        add("1D.2");
    }

    public void installedSnapshot() {
        add("1D.7");
    }

    private void add(String latest) {
        if (rule == null || !isOfLaterStep(rule, latest)) {
            rule = latest;
        }
    }

    /** The rules for a result that depends on the log, and that one of the {@code usual} rules demands. */
    public String[] rules(String... usual) {
        return Stream.concat(Stream.ofNullable(rule).filter(own -> isOfLaterStep(own, usual[0])), Stream.of(usual))
                .limit(2)
                .toArray(String[]::new);
    }

    private static boolean isOfLaterStep(String one, String other) {
        return one.substring(0, 2).compareTo(other.substring(0, 2)) > 0;
    }
}
