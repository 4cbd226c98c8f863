// SPDX-License-Identifier: Apache-2.0
/** Runs in which a person chooses each event: their execution, and what can be seen afterwards. */
package io.multiraft.grader.explore;
