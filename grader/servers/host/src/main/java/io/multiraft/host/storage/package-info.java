// SPDX-License-Identifier: Apache-2.0
/**
 * The storage of a real node. {@link io.multiraft.host.storage.DurableStorage} extends
 * {@link io.multiraft.storage.Storage} with what the host needs, above all commits;
 * {@link io.multiraft.host.storage.LevelDbStorage} implements it with LevelDB, in a data directory that belongs to one
 * node.
 */
package io.multiraft.host.storage;
