// SPDX-License-Identifier: Apache-2.0
/** Checks histories of transactions for strict serializability, and names what is wrong with them. */
package io.multiraft.grader.check.txn;
