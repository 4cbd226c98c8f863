// SPDX-License-Identifier: Apache-2.0
/**
 * The reference solution of lab 2: the replicated service, the key-value store and its client.
 *
 * <p>The lines {@code // region 2B} and {@code // endregion} enclose what students write in step 2B.
 */
package io.multiraft.solutions.lab2;
