// SPDX-License-Identifier: Apache-2.0
/** Connects a participant and a coordinator to the sharded store, without any change to the code of steps 4A to 4D. */
package io.multiraft.txn.layer;
