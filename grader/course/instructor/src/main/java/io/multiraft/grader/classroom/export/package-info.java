// SPDX-License-Identifier: Apache-2.0
/** Converts results to the formats of learning platforms. */
package io.multiraft.grader.classroom.export;
