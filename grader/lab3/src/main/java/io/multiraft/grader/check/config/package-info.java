// SPDX-License-Identifier: Apache-2.0
/** Checks runs of the config server: the versions of the configuration, and how buckets are distributed. */
package io.multiraft.grader.check.config;
