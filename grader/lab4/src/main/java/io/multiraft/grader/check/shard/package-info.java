// SPDX-License-Identifier: Apache-2.0
/** Oracles for the sharded key-value store. They check the ownership, the transfer and the deletion of buckets. */
package io.multiraft.grader.check.shard;
