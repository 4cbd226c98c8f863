// SPDX-License-Identifier: Apache-2.0
/** The arguments and the standard streams of a command, with the same characters on every system and in every locale. */
package io.multiraft.grader.console;
