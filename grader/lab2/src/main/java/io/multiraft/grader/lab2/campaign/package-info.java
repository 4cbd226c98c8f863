// SPDX-License-Identifier: Apache-2.0
/** The random faults and workloads with which the key-value service is tested. */
package io.multiraft.grader.lab2.campaign;
