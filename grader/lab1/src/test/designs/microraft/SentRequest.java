// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;

/** Identifies a request of a leader. The sequence number counts the requests to one follower in one term. */
record SentRequest(Address follower, long term, long sequenceNumber) {}
