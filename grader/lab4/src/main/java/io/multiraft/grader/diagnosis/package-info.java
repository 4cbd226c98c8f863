// SPDX-License-Identifier: Apache-2.0
/** Explains why a run of the sharded store has failed. Nothing here decides a verdict. */
package io.multiraft.grader.diagnosis;
