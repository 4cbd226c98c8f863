// SPDX-License-Identifier: Apache-2.0
/** The random faults and workloads with which the config server is tested. */
package io.multiraft.grader.lab3.campaign;
