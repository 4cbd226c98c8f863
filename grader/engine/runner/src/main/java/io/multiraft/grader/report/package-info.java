// SPDX-License-Identifier: Apache-2.0
/** The report of a grading and its output as text, JSON and JUnit XML. */
package io.multiraft.grader.report;
