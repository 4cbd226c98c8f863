// SPDX-License-Identifier: Apache-2.0
/**
 * Creates the repository that students work in, and checks that it contains nothing of the reference and that its given
 * code is unchanged.
 */
package io.multiraft.grader.publish;
