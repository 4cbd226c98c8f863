// SPDX-License-Identifier: Apache-2.0
/** What the grader says to students, as values, and the catalogue that turns these values into sentences. */
package io.multiraft.grader.text;
