// SPDX-License-Identifier: Apache-2.0
/** The grades of a class, and which steps and properties cause difficulties. */
package io.multiraft.grader.classroom.table;
