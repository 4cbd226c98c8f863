// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

/** Names a snapshot: the frozen copy of a region (a bucket) from the version in which its owner lost it. */
record SnapKey(int regionId, long version) {}
