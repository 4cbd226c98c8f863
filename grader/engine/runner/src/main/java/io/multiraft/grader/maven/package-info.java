// SPDX-License-Identifier: Apache-2.0
/** The Maven projects that students open in their IDEs; see ADR 17. */
package io.multiraft.grader.maven;
