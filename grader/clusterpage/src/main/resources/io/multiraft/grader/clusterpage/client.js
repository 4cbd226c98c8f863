// SPDX-License-Identifier: Apache-2.0
// The controls of the whole cluster, the client, and the result of the last action.

import { actionButton, redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

const SLOWDOWNS = [1, 5, 20];

/** @param {import('./api.js').View} view */
export function drawControls(view) {
  const speeds = SLOWDOWNS.map((slowdown) =>
    actionButton(
      slowdown === 1 ? say('speed-normal') : say('speed-slower', { factor: slowdown }),
      { action: 'speed', slowdown },
      { 'aria-pressed': String(slowdown === view.slowdown) },
    ),
  );
  redraw(
    'controls',
    html('h1', {}, say('title')),
    html('span', { id: 'speed' }, say('speed'), speeds),
    view.configGroup ? actionButton(say('add-group'), { action: 'add-group' }) : undefined,
  );
}

/** @param {import('./api.js').Load} load */
export function drawClient({ running, acknowledged, checked, lost, failure }) {
  const field = (/** @type {string} */ name, /** @type {string} */ value) =>
    html('input', { name, value, placeholder: say(name), 'aria-label': say(name), autocomplete: 'off' });
  const counts = failure
    ? say('load-failed', { reason: failure })
    : running || acknowledged
      ? say('load-counts', { acknowledged, checked, lost })
      : '';
  redraw(
    'client',
    html(
      'h2',
      {},
      say('client'),
      actionButton(say(running ? 'stop-load' : 'start-load'), { action: 'load', running: !running }),
    ),
    html(
      'form',
      {},
      field('key', 'greeting'),
      field('value', 'hello'),
      html('button', { value: 'put' }, say('put')),
      html('button', { value: 'get' }, say('get')),
    ),
    html('p', { id: 'load-counts', class: lost || failure ? 'failed' : '' }, counts),
  );
}

/** @param {import('./api.js').Result | 'waiting' | undefined} result */
export function drawResult(result) {
  const heading = html('h2', {}, say('last-action'));
  if (typeof result !== 'object') {
    redraw('result', heading, html('p', { class: 'remark' }, say(result ? 'waiting' : 'no-action-yet')));
    return;
  }
  redraw(
    'result',
    heading,
    html('p', { class: result.ok ? 'done' : 'failed' }, result.message),
    result.route?.steps.length
      ? html(
          'p',
          { class: 'steps' },
          result.route.steps.flatMap((step, at) => [at ? ' → ' : '', html('span', {}, step)]),
        )
      : undefined,
    result.command ? html('code', {}, result.command) : undefined,
  );
}
