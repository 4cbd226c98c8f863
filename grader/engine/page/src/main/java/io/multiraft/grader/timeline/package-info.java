// SPDX-License-Identifier: Apache-2.0
/** Records a replayed run, and writes a page that shows it as a space-time diagram. */
package io.multiraft.grader.timeline;
