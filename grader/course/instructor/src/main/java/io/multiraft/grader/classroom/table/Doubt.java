// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.text.Text;

/**
 * Why a grade is open.
 *
 * @param reason the remark in the table, which the student may read
 * @param advice what the instructor has to do or decide; empty if another note says this
 */
public record Doubt(Text reason, String advice) {}
