// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

/**
 * The last commit that has changed the code of a Git repository.
 *
 * @param id its abbreviated hash
 * @param time the date of the committer, in ISO 8601 and UTC
 * @param hasPredecessor whether an earlier commit has changed the code, too
 */
public record Commit(String id, String time, boolean hasPredecessor) {}
