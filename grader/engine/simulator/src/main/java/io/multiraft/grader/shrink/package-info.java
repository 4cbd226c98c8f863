// SPDX-License-Identifier: Apache-2.0
/** Shrinks schedules that make a test fail. Does not depend on the labs. */
package io.multiraft.grader.shrink;
