// SPDX-License-Identifier: Apache-2.0
/** Bug hunts: a copy of a student's code with one planted bug, and the explanation of this bug. */
package io.multiraft.grader.hunt;
