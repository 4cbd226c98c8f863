// SPDX-License-Identifier: Apache-2.0
/**
 * What the scripts {@code lab} and {@code lab.cmd} leave to Java: building the grader, choosing the options of its JVM,
 * and starting it on Windows. It also starts and times the
 * child processes. Most of these classes run before each command, so they load no library.
 */
package io.multiraft.grader.launcher;
