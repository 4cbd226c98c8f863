// SPDX-License-Identifier: Apache-2.0
/** Finds a bug for a hunt in code of any design; see ADR 36. */
package io.multiraft.grader.hunt.search;
