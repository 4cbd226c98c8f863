// SPDX-License-Identifier: Apache-2.0
/** The format of the files that describe a run action by action, such as the answers to puzzles. */
package io.multiraft.grader.runfile;
