// SPDX-License-Identifier: Apache-2.0
/** Accounts for every file that a class has handed in: whose it is, and which of a student's files are graded. */
package io.multiraft.grader.classroom.download;
