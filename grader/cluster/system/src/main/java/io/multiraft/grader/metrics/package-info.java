// SPDX-License-Identifier: Apache-2.0
/** The metrics of real servers, for Prometheus. */
package io.multiraft.grader.metrics;
