// SPDX-License-Identifier: Apache-2.0
/** Serves a page on this computer: that of a running cluster, or that of {@code explore}. */
package io.multiraft.grader.pageserver;
