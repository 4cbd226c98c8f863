// SPDX-License-Identifier: Apache-2.0
// The page of `./lab explore` and `./lab puzzle`. The server keeps the run, and answers each request with a whole view.

import { part, redraw } from '../pageserver/redraw.js';
import { request } from '../pageserver/request.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';
import { onFieldClick } from '../timeline/origins.js';
import { ExploreCode } from './code.js';
import { drawTools, openMenu } from './controls.js';
import { drawHistory, markInHistory } from './history.js';
import { endOfClick, findMessage, resolveAction } from './input.js';
import { Picture } from './picture.js';
import { drawFields, drawHeader, drawTexts } from './texts.js';

/**
 * @typedef {import('../pageserver/request.js').Action} Action
 * @typedef {{ok: boolean, message: string}} Reply
 */

const ADMIN_COMMANDS = ['move', 'join', 'leave', 'query'];

/** @type {import('./texts.js').View | undefined} */
let view;
/** @type {import('./picture.js').Position | undefined} the position before the last change */
let before;
/** @type {string[]} the names of the selected nodes */
let selected = [];
const code = new ExploreCode();
const settings = { code: false, fields: false, all: false, hints: 0 };
const [picture, correctPicture] = [new Picture('picture'), new Picture('correct-picture')];
const input = /** @type {HTMLInputElement} */ (part('line'));
/** Requests are sent one after the other, because each depends on the view before it. */
let lastRequest = Promise.resolve();
let waitingRequests = 0;
/** @type {string[]} the notices about typed lines that were refused while the user was already typing the next */
let refusedLines = [];

function envelopes() {
  return /** @type {HTMLElement[]} */ ([...part('picture').querySelectorAll('.envelope > :first-child')]);
}

/**
 * What the picture shows and offers. At first, a puzzle has only the controls that it needs.
 *
 * @param {import('./texts.js').View} current
 * @returns {import('./controls.js').Scene}
 */
function sceneOf(current) {
  const { task, position, actions } = current;
  const needed = settings.all || !task?.controls.length ? undefined : ['deliver', ...task.controls];
  const isNeeded = (/** @type {string} */ control) => !needed || needed.includes(control);
  const hasAdmin = ADMIN_COMMANDS.some(isNeeded) || actions.some((action) => action.arguments.includes('admin'));
  return {
    view: current,
    selected,
    shows: ({ name }) => name !== 'admin' || hasAdmin,
    offers: (control) => !position.end && !task?.correct && isNeeded(control),
  };
}

function draw() {
  if (!view) return;
  const { task, position } = view;
  const scene = sceneOf(view);
  const focused = envelopes().findIndex((each) => each.parentElement?.contains(document.activeElement));
  const { identity = '', selector = '' } = envelopes()[focused]?.parentElement?.dataset ?? {};
  document.body.classList.toggle('both', Boolean(task?.correct));
  document.body.classList.toggle('is-solved', Boolean(task?.lesson) && !task?.correct);
  part('fields').hidden = !settings.fields;
  part('code').hidden = !settings.code;
  drawHeader(view, settings);
  if (task) /** @type {HTMLSelectElement} */ (part('puzzle')).value = task.name;
  drawTexts(view, settings);
  drawTools(scene);
  if (settings.fields) {
    const nodes = position.nodes.filter(({ name }) => !selected.length || selected.includes(name));
    drawFields(nodes, before?.nodes ?? [], !task);
  }
  picture.draw(position, task?.correct ?? (task?.lesson ? undefined : before), scene);
  if (task?.correct) correctPicture.draw(task.correct, position, scene);
  else drawHistory(view, (count) => send({ action: 'go-to', count }), showCodeOf);
  if (settings.code) enqueue(updateCode);
  if (focused >= 0) {
    const message = findMessage(position, identity, selector);
    const same = envelopes().find((each) => each.parentElement?.dataset.selector === message?.selector);
    (same ?? envelopes()[focused] ?? envelopes().at(-1))?.focus();
  }
}

/**
 * @param {string} message
 * @param {boolean} isOk
 */
function showNotice(message, isOk) {
  const lines = [...refusedLines, ...message.split('\n')].filter(Boolean);
  redraw('notice', ...lines.map((text) => html('span', {}, text)));
  part('notice').className = isOk && !refusedLines.length ? 'ok' : '';
}

/**
 * @param {Action | undefined} requested none to fetch the view again
 * @param {(reply: Reply) => void} [onReply] is called before the reply is shown
 */
async function exchange(requested, onReply) {
  const action = requested && view ? resolveAction(requested, view.position) : requested;
  if (requested && !action) {
    showNotice(say('message-gone'), false);
    return;
  }
  const after = view?.position.steps.length ?? 0;
  const body = JSON.stringify({ after, count: after + Number(action?.by ?? 0), ...action });
  const reply = await (action ? request('/api/action', { method: 'POST', body }) : request('/api/view', {}));
  const added = action?.action === 'add' ? reply.view?.actions.at(-1) : undefined;
  if (added) await picture.depart(added);
  await endOfClick();
  onReply?.(reply);
  showNotice(String(reply.message), reply.ok);
  if (!action && view && JSON.stringify(reply.view) === JSON.stringify(view)) return; // a click may be under way
  if (reply.view) {
    const isOtherPuzzle = reply.view.task?.name !== view?.task?.name;
    if (isOtherPuzzle) settings.hints = 0;
    if (isOtherPuzzle || added?.verb === 'partition') selected = [];
    if (action) {
      const goesBack = reply.view.position.events < (view?.position.events ?? 0);
      before = isOtherPuzzle || goesBack || action.action === 'compare' ? undefined : view?.position;
    }
    view = reply.view;
  }
  draw();
  if (added) picture.replay(reply.view.position);
}

/**
 * @param {Action} [action]
 * @param {(reply: Reply) => void} [onReply]
 */
function send(action, onReply) {
  if (action && !waitingRequests) refusedLines = [];
  enqueue(() => exchange(action, onReply));
}

/** @param {() => Promise<void>} work runs when all earlier requests have been answered */
function enqueue(work) {
  waitingRequests++;
  document.body.ariaBusy = 'true';
  lastRequest = lastRequest
    .then(work)
    .catch(reportError)
    .finally(() => {
      document.body.ariaBusy = String(--waitingRequests > 0);
      document.body.dataset.ready = 'true';
    });
}

/** @param {() => Promise<void>} [choose] selects another event than the last one */
async function updateCode(choose) {
  if (!view || !settings.code) return;
  await code.follow(view);
  await choose?.();
  markInHistory(code.selection());
}

/** @param {() => Promise<void>} choose */
function openCode(choose) {
  if (!settings.code) {
    settings.code = true;
    draw();
  }
  enqueue(() => updateCode(choose));
}

/**
 * @param {number} event
 * @param {string} node
 */
function showCodeOf(event, node) {
  openCode(() => code.select(event, node));
}

onFieldClick((question) => openCode(() => code.showOrigin(question)));

/** @type {Record<string, (action: Action) => void>} what the page does without the server */
const OWN_ACTIONS = {
  hint: () => settings.hints++,
  toggle: ({ name }) => {
    const setting = /** @type {'all' | 'code' | 'fields'} */ (name);
    settings[setting] = !settings[setting];
  },
  'step-code': ({ by }) => openCode(() => code.step(Number(by))),
  select: ({ name }) => {
    if (selected.includes(String(name))) selected = selected.filter((each) => each !== name);
    else selected = [...selected, String(name)];
  },
  type: ({ line }) => {
    input.value = String(line);
    input.focus();
  },
};

document.addEventListener('click', ({ target }) => {
  const button = target instanceof Element ? target.closest('button') : null;
  if (button?.dataset.menu) openMenu(button);
  // a second click on an envelope that is leaving would deliver a duplicate of its message
  if (!button?.dataset.request || button.matches('.leaving > *')) return;
  button.closest('.envelope')?.classList.add('leaving');
  part('menu').togglePopover(false);
  const action = JSON.parse(button.dataset.request);
  if (!OWN_ACTIONS[action.action]) return send(action);
  OWN_ACTIONS[action.action](action);
  draw();
});

document.addEventListener('submit', (event) => {
  event.preventDefault();
  const line = input.value;
  input.value = '';
  if (!line.trim()) return;
  send({ action: 'add', line }, ({ ok }) => {
    if (ok) return;
    if (input.value || waitingRequests > 1) refusedLines.push(say('line-refused', { line }));
    else input.value = line;
  });
});

document.addEventListener('change', ({ target }) => {
  const field = /** @type {HTMLInputElement} */ (target);
  const { id, value } = field;
  if (id === 'puzzle') {
    send({ action: 'open', puzzle: value });
  } else if (id === 'fork') {
    // the field is drawn again with the event that was reached, unless the user has typed on
    send({ action: 'fork', event: Number(value) }, ({ ok }) => {
      if (ok && field.value === value) field.remove();
    });
  }
});

/**
 * Moves the focus through the open menu, or else through the envelopes.
 *
 * @param {number} step
 */
function focusNext(step) {
  const all = part('menu').matches(':popover-open') ? [...part('menu').querySelectorAll('button')] : envelopes();
  const current = all.findIndex((each) => each === document.activeElement);
  all.at(current < 0 ? Math.min(step, 0) : (current + step) % all.length)?.focus();
}

document.addEventListener('keydown', (event) => {
  const target = /** @type {HTMLElement} */ (event.target);
  const isArrow = event.key.startsWith('Arrow');
  if (event.key === 'Escape' && !target.closest('#menu')) target.blur();
  if (event.ctrlKey || event.metaKey || event.altKey || target.matches(isArrow ? 'input, select, [tabindex]' : 'input'))
    return;
  /** @type {import('./controls.js').Choice[]} */
  const choices = JSON.parse(target.closest('.envelope')?.querySelector('.more')?.getAttribute('data-menu') ?? '[]');
  const choice = choices.find(({ key }) => key === event.key);
  const button = [...document.querySelectorAll('button')].find(
    (each) => each.getAttribute('aria-keyshortcuts') === event.key && each.offsetWidth,
  );
  if (choice) send({ action: 'add', ...choice });
  else if (button) button.click();
  else if (isArrow) focusNext(['ArrowRight', 'ArrowDown'].includes(event.key) ? 1 : -1);
  else if (event.key === '/') input.focus();
  else return;
  event.preventDefault();
});

// The user may come back from the editor, with other code.
window.addEventListener('focus', () => {
  if (!view?.task) send();
});
window.addEventListener('hashchange', () => location.reload());
window.addEventListener('resize', draw);

document.title = say('title');
['placeholder', 'aria-label'].forEach((attribute) => input.setAttribute(attribute, say('type')));
send();
