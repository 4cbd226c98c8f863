// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

/** Something that a node has done, in the reader's language. */
public record Description(MarkKind kind, String text) {}
