// SPDX-License-Identifier: Apache-2.0
// The requests of the page. The Java class `ExplorePage` explains the data.

import { request } from '../pageserver/request.js';

/**
 * @typedef {{run: string, version: number}} Revision
 * @typedef {{file: ?string, content: 'this-run' | 'other-solution' | 'other', gradedFile: ?string}} SavedRun
 * @typedef {{revision: Revision, view: import('./texts.js').View, saved: SavedRun, codeProblem: ?string}} State
 * @typedef {{ok: boolean, message: string, state?: ?State, isStale?: boolean, code?: ?object}} Reply
 */

/** @type {Revision | undefined} */
let revision;
let lastRequest = Promise.resolve();
let waiting = 0;

/**
 * From now on, actions are made for this revision of the run. The server refuses them if it has another one.
 *
 * @param {Revision} shown
 */
export function setRevision(shown) {
  revision = shown;
}

/**
 * @param {import('../pageserver/request.js').Action} [action] none to fetch the state again
 * @returns {Promise<Reply>}
 */
export function ask(action) {
  return action
    ? request('/api/action', { method: 'POST', body: JSON.stringify({ ...action, ...revision }) })
    : request('/api/view', {});
}

/** How many requests have not been answered yet. */
export function waitingRequests() {
  return waiting;
}

/**
 * Requests are sent one after the other, because each depends on the view before it.
 *
 * @param {() => Promise<void>} work runs when all earlier requests have been answered
 */
export function enqueue(work) {
  waiting++;
  document.body.ariaBusy = 'true';
  lastRequest = lastRequest
    .then(work)
    .catch(reportError)
    .finally(() => {
      document.body.ariaBusy = String(--waiting > 0);
      document.body.dataset.ready = 'true';
    });
}
