// SPDX-License-Identifier: Apache-2.0
// The controls of the whole cluster and the client.

import { actionButton, part, redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

const SLOWDOWNS = [1, 5, 20];

/** @type {Record<string, string>} what the user has typed; it survives a reload */
export const fields = {
  key: sessionStorage.getItem('key') ?? 'greeting',
  value: sessionStorage.getItem('value') ?? 'hello',
};

part('client').addEventListener('input', ({ target }) => {
  const { name, value } = /** @type {HTMLInputElement} */ (target);
  fields[name] = value;
  sessionStorage.setItem(name, value);
});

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
    view.configGroup ? actionButton(say('add-group'), { action: 'add-group', gid: view.nextGid }) : undefined,
  );
}

/** @param {import('./api.js').Load} load */
export function drawClient({ running, acknowledged, checked, lost, firstLoss, failure }) {
  const form = (/** @type {string} */ name, /** @type {string} */ action) =>
    html(
      'form',
      {},
      html('input', {
        name,
        value: fields[name],
        placeholder: say(name),
        'aria-label': say(name),
        autocomplete: 'off',
      }),
      html('button', { value: action }, say(action)),
    );
  const counts = running || acknowledged ? say('load-counts', { acknowledged, checked, lost }) : '';
  const problems = [firstLoss, failure && say('load-failed', { reason: failure })].filter(Boolean).join(' ');
  redraw(
    'client',
    html(
      'h2',
      {},
      say('client'),
      actionButton(say(running ? 'stop-load' : 'start-load'), { action: 'load', running: !running }),
    ),
    html('div', { class: 'commands' }, form('key', 'get'), form('value', 'put')),
    html('p', { id: 'load-counts', class: lost ? 'failed' : '' }, counts),
    html('p', { id: 'load-problems', class: lost ? 'failed' : '' }, problems),
  );
}
