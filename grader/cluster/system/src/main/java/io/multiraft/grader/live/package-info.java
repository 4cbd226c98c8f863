// SPDX-License-Identifier: Apache-2.0
/**
 * Tests with fault injection in real processes, in the style of Jepsen (the command {@code live}): servers are killed
 * and paused, links between them are cut and delayed, and the results that clients get meanwhile are checked. See
 * {@code docs/live.md}.
 */
package io.multiraft.grader.live;
