// SPDX-License-Identifier: Apache-2.0
/** Reads what students have handed in: folders, archives and Git repositories, which may all be hostile. */
package io.multiraft.grader.classroom.submission;
