// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

/**
 * A source file as it was when it was compiled.
 *
 * @param path relative to the source folder, for example {@code io/multiraft/lab1/RaftNode.java}
 * @param lab the number of the lab whose classes were compiled from it
 */
public record SourceCode(String path, String text, int lab, boolean belongsToReference) {
    /** Whether the code belongs to the sharded store. */
    public boolean hasBuckets() {
        return lab == 4;
    }
}
