// SPDX-License-Identifier: Apache-2.0
/**
 * The reference solution of lab 1: Raft. Read it side by side with Figure 2 of the paper.
 *
 * <p>The lines {@code // region 1B} and {@code // endregion} enclose what students write in step 1B.
 */
package io.multiraft.solutions.lab1;
