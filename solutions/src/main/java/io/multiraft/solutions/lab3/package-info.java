// SPDX-License-Identifier: Apache-2.0
/**
 * The reference solution of lab 3: the config server, which the first half of the book's chapter 6 describes.
 *
 * <p>The lines {@code // region 3B} and {@code // endregion} enclose what students write in step 3B.
 */
package io.multiraft.solutions.lab3;
