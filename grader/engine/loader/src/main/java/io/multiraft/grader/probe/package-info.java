// SPDX-License-Identifier: Apache-2.0
/** Records which lines of the code under test run. A probe is a call that is inserted into this code; see ADR 44. */
package io.multiraft.grader.probe;
