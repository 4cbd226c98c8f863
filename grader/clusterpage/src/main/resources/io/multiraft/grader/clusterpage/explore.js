// SPDX-License-Identifier: Apache-2.0
// The page of `./lab explore` and `./lab puzzle`. The server keeps the run, and answers each request with a whole view.

import { request } from './api.js';
import { drawControls, drawOutcome, drawRun, drawTask } from './explore-run.js';
import { ARGUMENTS, drawFields, drawSystem } from './explore-system.js';
import { part, redraw } from './redraw.js';
import { html, say } from './shared.js';

/** @typedef {import('./api.js').Action} Action */

/** @type {import('./explore-run.js').View | undefined} */
let view;
/** @type {import('./explore-system.js').SimNode[]} the nodes before the last change */
let nodesBefore = [];
let shownHints = 0;
/** Requests are sent one after the other, because each depends on the view before it. */
let lastRequest = Promise.resolve();
let waitingRequests = 0;

function tickedBoxes() {
  return [...part('nodes').querySelectorAll('input')].filter((input) => input.checked);
}

function draw() {
  if (!view) return;
  const { task, position } = view;
  const ticked = tickedBoxes().map((box) => box.value);
  drawControls(view, !part('fields').hidden);
  if (task) {
    drawTask(task, shownHints);
    part('task').classList.toggle('correct', task.showsCorrect);
    /** @type {HTMLSelectElement} */ (part('puzzle')).value = task.name;
  }
  drawSystem(view, ticked);
  if (!part('fields').hidden) drawFields(position.nodes.filter(({ name }) => !ticked.length || ticked.includes(name)), nodesBefore);
  drawRun(view);
  drawOutcome(view);
  if (position.end || task?.showsCorrect) {
    document.querySelectorAll('[data-line], .node form button').forEach((button) => button.setAttribute('disabled', ''));
  }
  part('run').querySelector(task?.showsCorrect ? '.warning, .current' : '.current')?.scrollIntoView({ block: 'nearest' });
}

/**
 * @param {Action | undefined} action none to fetch the view again
 * @param {() => void} [onSuccess]
 */
async function exchange(action, onSuccess) {
  const after = view?.position.steps.length ?? 0;
  const body = JSON.stringify({ after, count: after + Number(action?.by ?? 0), ...action });
  const reply = await (action ? request('/api/action', { method: 'POST', body }) : request('/api/view', {}));
  redraw('notice', ...String(reply.message).split('\n').filter(Boolean).map((line) => html('span', {}, line)));
  part('notice').className = reply.ok ? 'ok' : '';
  if (reply.view) {
    const isOtherPuzzle = reply.view.task?.name !== view?.task?.name;
    if (isOtherPuzzle) shownHints = 0;
    if (isOtherPuzzle || String(action?.line).startsWith('partition')) tickedBoxes().forEach((box) => (box.checked = false));
    if (action) nodesBefore = view?.position.nodes ?? [];
    view = reply.view;
    onSuccess?.();
  }
  draw();
}

/**
 * @param {Action} [action]
 * @param {() => void} [onSuccess]
 */
function send(action, onSuccess) {
  waitingRequests++;
  document.body.ariaBusy = 'true';
  lastRequest = lastRequest
    .then(() => exchange(action, onSuccess))
    .catch(reportError)
    .finally(() => {
      document.body.ariaBusy = String(--waitingRequests > 0);
      document.body.dataset.ready = 'true';
    });
}

/** @param {Action} action */
function act(action) {
  if (action.action === 'hint') shownHints++;
  else if (action.action === 'fields') part('fields').toggleAttribute('hidden');
  else send(action);
  draw();
}

document.addEventListener('click', ({ target }) => {
  const action = target instanceof Element && target.closest('button')?.dataset.request;
  if (action) act(JSON.parse(action));
});

document.addEventListener('submit', (event) => {
  event.preventDefault();
  const form = /** @type {HTMLFormElement} */ (event.target);
  const values = new FormData(form);
  const verb = event.submitter?.getAttribute('value');
  const words = verb ? [verb, form.dataset.node, ...ARGUMENTS[verb].map((name) => values.get(name))] : [values.get('line')];
  send({ action: 'add', line: words.join(' ') }, () => form.reset());
});

document.addEventListener('change', ({ target }) => {
  const { id, value, type } = /** @type {HTMLInputElement} */ (target);
  if (id === 'puzzle') send({ action: 'open', puzzle: value });
  else if (id === 'fork') send({ action: 'fork', event: Number(value) });
  else if (type === 'checkbox') draw();
});

document.addEventListener('keydown', (event) => {
  const target = /** @type {HTMLElement} */ (event.target);
  if (event.key === 'Escape') target.blur();
  if (event.ctrlKey || event.metaKey || event.altKey || target.matches('input:not([type=checkbox])')) return;
  const button = [...document.querySelectorAll('button')].find((each) => each.getAttribute('aria-keyshortcuts') === event.key);
  if (button) button.click();
  else if (event.key === '/') part('line').focus();
  else return;
  event.preventDefault();
});

// The user may come back from the editor, with other code.
window.addEventListener('focus', () => view?.task || send());
window.addEventListener('hashchange', () => location.reload());

document.title = say('title');
['placeholder', 'aria-label'].forEach((attribute) => part('line').setAttribute(attribute, say('type')));
send();
