// SPDX-License-Identifier: Apache-2.0
/** Runs graded tests in child processes and combines their outcomes into a report. */
package io.multiraft.grader.run;
