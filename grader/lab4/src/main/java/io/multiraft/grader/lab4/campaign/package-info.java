// SPDX-License-Identifier: Apache-2.0
/** The random faults and workloads with which the sharded service is tested. */
package io.multiraft.grader.lab4.campaign;
