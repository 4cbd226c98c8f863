// SPDX-License-Identifier: Apache-2.0
/** The class list, and how a file name or an entry of the rules is traced to a student on it. */
package io.multiraft.grader.classroom.roster;
