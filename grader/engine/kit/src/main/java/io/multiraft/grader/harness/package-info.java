// SPDX-License-Identifier: Apache-2.0
/** Test harnesses: nodes that contain the code under test, accept tasks from a run, and report to its observers. */
package io.multiraft.grader.harness;
