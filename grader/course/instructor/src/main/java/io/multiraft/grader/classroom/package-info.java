// SPDX-License-Identifier: Apache-2.0
/** Grades all submissions of a class. */
package io.multiraft.grader.classroom;
