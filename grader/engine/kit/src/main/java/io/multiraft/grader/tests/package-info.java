// SPDX-License-Identifier: Apache-2.0
/**
 * The framework for graded tests. A graded test is a JUnit test with points; each call of its method is one run with
 * its own seed. Graded tests can be started from an IDE like any other test. The grader runs them in a child process.
 */
package io.multiraft.grader.tests;
