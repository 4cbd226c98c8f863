// SPDX-License-Identifier: Apache-2.0
/** Measures throughput and latency of a real cluster, and compares them with those of other systems. */
package io.multiraft.grader.bench;
