// SPDX-License-Identifier: Apache-2.0
/** Joins the assignments of a course with their tests and puzzles: their points, their needs, and mistakes in them. */
package io.multiraft.grader.plan;
