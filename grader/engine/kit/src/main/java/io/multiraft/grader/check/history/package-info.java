// SPDX-License-Identifier: Apache-2.0
/**
 * The linearizability checker: histories of concurrent operations, models (sequential specifications), and the search
 * for a linearization. Does not depend on the simulator or on any lab.
 */
package io.multiraft.grader.check.history;
