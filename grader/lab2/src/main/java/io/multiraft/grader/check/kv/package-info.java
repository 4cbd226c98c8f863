// SPDX-License-Identifier: Apache-2.0
/** Checks runs of the key-value store: the state of the servers and the results that clients receive. */
package io.multiraft.grader.check.kv;
