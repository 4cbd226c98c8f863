// SPDX-License-Identifier: Apache-2.0
/** The readers of what students hand in: folders, archives and Git repositories, which may all be hostile. */
package io.multiraft.grader.submission;
