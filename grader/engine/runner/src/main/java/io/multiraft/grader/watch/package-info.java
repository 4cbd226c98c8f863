// SPDX-License-Identifier: Apache-2.0
/** Runs the tests of a step again whenever the student saves a file, and shows the first failure on one screen. */
package io.multiraft.grader.watch;
