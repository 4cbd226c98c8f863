// SPDX-License-Identifier: Apache-2.0
/**
 * Generates the skeletons that students start with: the sources of the reference without the code that students write
 * themselves.
 */
package io.multiraft.grader.skeleton;
