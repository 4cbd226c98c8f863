// SPDX-License-Identifier: Apache-2.0
/** Exports keys to JSON Lines, from a running cluster or from the directory of a server, and imports them. */
package io.multiraft.grader.export;
