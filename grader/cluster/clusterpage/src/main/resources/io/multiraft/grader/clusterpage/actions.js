// SPDX-License-Identifier: Apache-2.0
// The list of the user's actions, each with its outcome.

import { redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';
import { timeOf } from './history.js';

/**
 * The message of an action that is done says what it was. Any other needs the title.
 *
 * @param {import('./api.js').LoggedAction} action
 * @param {boolean} showsCommand
 */
function entry({ timeMillis, title, result, isQueued }, showsCommand) {
  const status = result?.status ?? (isQueued ? 'queued' : 'waiting');
  const steps = result?.route?.steps ?? [];
  return html(
    'li',
    { class: status, title: showsCommand ? undefined : (result?.command ?? undefined) },
    html(
      'p',
      {},
      html('time', {}, timeOf(timeMillis)),
      html('b', { class: 'status' }, say(`status.${status}`)),
      html('b', { class: 'title' }, status === 'done' ? '' : title),
      html('span', { class: 'message' }, result?.message ?? (isQueued ? say('queued') : '')),
    ),
    html(
      'p',
      { class: 'steps' },
      steps.flatMap((step, at) => [at ? ' → ' : '', html('span', {}, step)]),
    ),
    showsCommand && result?.command ? html('code', {}, result.command) : undefined,
  );
}

/** @param {import('./api.js').ActionLog} log */
export function drawActions({ entries, omitted }) {
  const newest = entries.find(({ result }) => result);
  const remark = entries.length ? omitted && say('older-actions', { count: omitted }) : say('no-action-yet');
  redraw(
    'result',
    html('h2', {}, say('actions')),
    html(
      'ul',
      {},
      entries.map((action) => entry(action, action === newest)),
    ),
    remark ? html('p', { class: 'remark' }, remark) : undefined,
  );
}
