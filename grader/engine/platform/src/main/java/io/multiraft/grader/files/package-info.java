// SPDX-License-Identifier: Apache-2.0
/** Access to files, with unchecked exceptions: people's text files, and the files that make up a solution. */
package io.multiraft.grader.files;
