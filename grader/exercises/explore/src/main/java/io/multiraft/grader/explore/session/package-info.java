// SPDX-License-Identifier: Apache-2.0
/** A run that a person edits and replays: its file, its code, and what the page and the terminal show of it. */
package io.multiraft.grader.explore.session;
