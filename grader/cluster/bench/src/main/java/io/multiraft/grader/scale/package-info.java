// SPDX-License-Identifier: Apache-2.0
/**
 * The command {@code ./lab bench scale}, which shows how throughput depends on the number of groups. The experiments
 * put load on a {@link io.multiraft.grader.scale.Testbed}: either real processes, or machines whose processors, disks
 * and links have costs in virtual time. Graded tests use neither.
 */
package io.multiraft.grader.scale;
