// SPDX-License-Identifier: Apache-2.0
/** The commands that grade a class and evaluate the results. */
package io.multiraft.grader.classroom.cli;
