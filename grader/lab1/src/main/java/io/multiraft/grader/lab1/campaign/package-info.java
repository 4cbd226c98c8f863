// SPDX-License-Identifier: Apache-2.0
/** The random faults and workloads with which Raft is tested. */
package io.multiraft.grader.lab1.campaign;
