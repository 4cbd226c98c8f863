// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps students' code and test names of earlier releases working. All old names are here, so that the given code has
 * only one name for each thing. See {@code docs/compatibility.md}.
 */
package io.multiraft.grader.compat;
