// SPDX-License-Identifier: Apache-2.0
/**
 * What the commands of {@code ./lab} have in common: the choice of implementations, the exit codes and the repository.
 */
package io.multiraft.grader.options;
