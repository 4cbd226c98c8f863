// SPDX-License-Identifier: Apache-2.0
/** The library for programs that use the key-value store. Begin with {@link io.multiraft.client.KeyValueStore}. */
package io.multiraft.client;
