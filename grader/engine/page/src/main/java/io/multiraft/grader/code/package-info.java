// SPDX-License-Identifier: Apache-2.0
/** The source code that events have run, as data for the code panel, for hints and for {@code replay}. */
package io.multiraft.grader.code;
