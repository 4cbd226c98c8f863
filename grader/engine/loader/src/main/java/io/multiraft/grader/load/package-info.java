// SPDX-License-Identifier: Apache-2.0
/** Finds, compiles and loads implementations. Each compiled package has its own class loader. */
package io.multiraft.grader.load;
