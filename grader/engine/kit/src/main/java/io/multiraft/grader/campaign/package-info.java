// SPDX-License-Identifier: Apache-2.0
/** Randomized tests: generators of random fault schedules and workloads, and the runs that follow these schedules. */
package io.multiraft.grader.campaign;
