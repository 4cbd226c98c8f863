// SPDX-License-Identifier: Apache-2.0
/**
 * What students hand in: the tests and puzzles that count, the command that packs the code, and the readers of folders,
 * archives and Git repositories, which may all be hostile.
 */
package io.multiraft.grader.submission;
