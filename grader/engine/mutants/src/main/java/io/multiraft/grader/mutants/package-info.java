// SPDX-License-Identifier: Apache-2.0
/**
 * Tests the grader itself: it must detect every mutant (the reference with one bug) and accept every variant (a
 * different but correct implementation).
 */
package io.multiraft.grader.mutants;
