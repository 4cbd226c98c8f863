// SPDX-License-Identifier: Apache-2.0
/**
 * The reference solution of lab 4: the sharded key-value store and its client.
 *
 * <p>The lines {@code // region 4B} and {@code // endregion} enclose what students write in step 4B.
 */
package io.multiraft.solutions.lab4;
