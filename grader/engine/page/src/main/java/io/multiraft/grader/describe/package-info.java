// SPDX-License-Identifier: Apache-2.0
/** Describes messages, entries and state in the terms of each lab, for all pages and for the replay of a run file. */
package io.multiraft.grader.describe;
