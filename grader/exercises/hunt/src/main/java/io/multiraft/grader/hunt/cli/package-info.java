// SPDX-License-Identifier: Apache-2.0
/** The command {@code hunt}, and what the other commands do in the folder of a hunt. */
package io.multiraft.grader.hunt.cli;
