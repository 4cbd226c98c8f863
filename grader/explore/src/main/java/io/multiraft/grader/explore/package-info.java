// SPDX-License-Identifier: Apache-2.0
/** Runs in which a person chooses each event: their file format, their execution, and what can be seen afterwards. */
package io.multiraft.grader.explore;
