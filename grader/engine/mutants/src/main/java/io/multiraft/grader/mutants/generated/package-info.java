// SPDX-License-Identifier: Apache-2.0
/** Derives mutants from the reference by machine, to find bugs that no graded test detects. */
package io.multiraft.grader.mutants.generated;
