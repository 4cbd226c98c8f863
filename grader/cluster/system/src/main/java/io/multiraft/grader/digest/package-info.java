// SPDX-License-Identifier: Apache-2.0
/** Computes digests of the replicated data of a server, so that replicas can be compared (ADR 41). */
package io.multiraft.grader.digest;
