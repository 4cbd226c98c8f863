// SPDX-License-Identifier: Apache-2.0
/** The course: its steps, and hints for students. */
package io.multiraft.grader.course;
