// SPDX-License-Identifier: Apache-2.0
// The two requests of the page, and their data. `ClusterView`, `Action` and `ActionResult` define it in Java.

import { request } from '../pageserver/request.js';

/**
 * @typedef {{index: number, term: string}} Entry
 * @typedef {{
 *   role: string,
 *   term: number,
 *   commitIndex: number,
 *   lastApplied: number,
 *   lastIndex: number,
 *   log: Entry[],
 * }} Raft
 * @typedef {{
 *   address: string,
 *   name: string,
 *   local: boolean,
 *   down: boolean,
 *   cutOff: boolean,
 *   failure: ?string,
 *   raft: ?Raft,
 * }} Member
 * @typedef {{bucket: number, status: string, records: number, note?: string}} Bucket
 * @typedef {{
 *   gid: number,
 *   servers: Member[],
 *   joined: boolean,
 *   configVersion: ?number,
 *   buckets: Bucket[],
 *   moreBuckets: number,
 * }} Group
 * @typedef {{version: number, owners: number[], bucketCount: number}} Configuration
 * @typedef {{perSecond: number, medianMicros: number, p99Micros: number}} Sample
 * @typedef {{timeMillis: number, kind: string, text: string}} ClusterEvent
 * @typedef {{running: boolean, acknowledged: number, checked: number, lost: number, failure: ?string}} Load
 * @typedef {{
 *   configGroup: ?Group,
 *   groups: Group[],
 *   configs: Configuration[],
 *   samples: Sample[],
 *   events: ClusterEvent[],
 *   load: Load,
 *   slowdown: number,
 * }} View
 * @typedef {import('../pageserver/request.js').Action} Action
 * @typedef {{bucket: ?number, server: ?string, index: ?number, steps: string[]}} Route
 * @typedef {{ok: boolean, message: string, command?: ?string, route?: ?Route}} Result
 */

/** @returns {Promise<View | Result>} */
export function fetchView() {
  return request('/api/view', {});
}

/**
 * @param {Action} action
 * @returns {Promise<Result>}
 */
export function perform(action) {
  return request('/api/action', { method: 'POST', body: JSON.stringify(action) });
}
