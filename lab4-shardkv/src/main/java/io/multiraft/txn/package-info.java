// SPDX-License-Identifier: Apache-2.0
/** Transactions over buckets (book, chapter 7): what the optional steps 4E to 4G implement, and what they can use. */
package io.multiraft.txn;
