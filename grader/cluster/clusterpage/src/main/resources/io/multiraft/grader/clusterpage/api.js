// SPDX-License-Identifier: Apache-2.0
// The two requests of the page, and their data. `ClusterView`, `Action` and `ActionLog` define it in Java.

import { request } from '../pageserver/request.js';
import { say } from '../timeline/messages.js';

/** A process that is suspended accepts a request, but never answers. */
const VIEW_TIMEOUT_MILLIS = 8000;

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
 *   silent: boolean,
 *   stopped?: boolean,
 *   cutOff: boolean,
 *   failure: ?string,
 *   raft: ?Raft,
 * }} Member
 * @typedef {{bucket: number, status: string, records: ?number, note: ?string}} Bucket
 * @typedef {{
 *   gid: number,
 *   servers: Member[],
 *   availability: 'available' | 'no-majority' | 'no-leader' | 'unknown' | 'stopped',
 *   joined: ?boolean,
 *   configVersion: ?number,
 *   buckets: Bucket[],
 *   moreBuckets: number,
 * }} Group
 * @typedef {{version: number, owners: number[], bucketCount: number}} Configuration
 * @typedef {{perSecond: number, medianMicros: number, p99Micros: number}} Sample
 * @typedef {{timeMillis: number, kind: string, text: string}} ClusterEvent
 * @typedef {{
 *   running: boolean,
 *   acknowledged: number,
 *   checked: number,
 *   lost: number,
 *   firstLoss: ?string,
 *   failure: ?string,
 * }} Load
 * @typedef {{from: number, to: number, isDone: boolean, buckets: number[], count: number}} Handover
 * @typedef {{
 *   configGroup: ?Group,
 *   groups: Group[],
 *   nextGid: number,
 *   configs: Configuration[],
 *   handovers: Handover[],
 *   followedLeader: ?string,
 *   actions: ActionLog,
 *   samples: Sample[],
 *   events: ClusterEvent[],
 *   load: Load,
 *   slowdown: number,
 * }} View
 * @typedef {import('../pageserver/request.js').Action} Action
 * @typedef {{bucket: ?number, server: ?string, index: ?number, steps: string[]}} Route
 * @typedef {{status: 'done' | 'warning' | 'failed' | 'unknown', message: string, command?: ?string, route?: ?Route}} Result
 * @typedef {{timeMillis: number, title: string, result: ?Result, isQueued?: boolean}} LoggedAction
 * @typedef {{entries: LoggedAction[], omitted: number}} ActionLog
 * @typedef {{ok: false, isUnanswered?: boolean, message: string}} Refusal
 */

/** @returns {Promise<View | {stopped: true, message: string, actions: ActionLog} | Refusal>} */
export function fetchView() {
  return request('/api/view', { signal: AbortSignal.timeout(VIEW_TIMEOUT_MILLIS) });
}

/**
 * Begins an action. Its outcome appears in the view.
 *
 * @param {Action} action
 * @returns {Promise<{ok: true} | Refusal>}
 */
export function perform(action) {
  return request('/api/action', { method: 'POST', body: JSON.stringify(action) });
}

/**
 * What remains true of the last view when the cluster has been stopped, or does not answer.
 *
 * @param {View} view
 * @param {'stopped' | 'unknown'} availability
 * @returns {View}
 */
export function withoutCluster(view, availability) {
  const stopped = availability === 'stopped';
  const group = (/** @type {Group} */ last) => ({
    ...last,
    availability,
    servers: last.servers.map((server) => ({ ...server, down: false, cutOff: false, silent: !stopped, stopped })),
  });
  /** @type {Result} */
  const unknown = { status: 'unknown', message: say('no-outcome') };
  const entries = view.actions.entries.map((entry) => ({ ...entry, result: entry.result ?? unknown }));
  return {
    ...view,
    configGroup: view.configGroup && group(view.configGroup),
    groups: view.groups.map(group),
    handovers: [],
    followedLeader: null,
    actions: { ...view.actions, entries },
    samples: [],
    load: { ...view.load, running: false },
  };
}
