// SPDX-License-Identifier: Apache-2.0
// The page of `./lab explore` and `./lab puzzle`. The server keeps the run, and answers each request with a whole view.

import { endOfClick } from '../pageserver/clicks.js';
import { part } from '../pageserver/redraw.js';
import { say } from '../timeline/messages.js';
import { onFieldClick } from '../timeline/origins.js';
import { ExploreCode } from './code.js';
import { drawTools, openMenu } from './controls.js';
import { drawHistory, markInHistory } from './history.js';
import { findMessage, resolveAction } from './input.js';
import { envelopes, listenToKeys } from './keys.js';
import { Picture } from './picture.js';
import { ask, enqueue, setRevision, waitingRequests } from './server.js';
import { drawFields, drawHeader, drawNotice, drawProblem, drawTexts, lastAction } from './texts.js';

/**
 * @typedef {import('../pageserver/request.js').Action} Action
 * @typedef {import('./server.js').State} State
 */

const ADMIN_COMMANDS = ['move', 'join', 'leave', 'query'];

/** @type {State | undefined} */
let state;
/** Counts how often the run was replaced by another one, or changed in another tab. Waiting actions are then dropped. */
let generation = 0;
/** @type {import('./picture.js').Position | undefined} the position before the last change */
let before;
/** @type {string[]} the names of the selected nodes */
let selected = [];
const code = new ExploreCode();
/** @type {import('./texts.js').Settings} they survive a reload */
const settings = { code: false, fields: false, all: false, hints: {}, ...JSON.parse(sessionStorage.settings ?? '{}') };
const [picture, correctPicture] = [
  new Picture('picture', say('faulty')),
  new Picture('correct-picture', say('correct')),
];
const input = /** @type {HTMLInputElement} */ (part('line'));
/** @type {string[]} the notices about typed lines that were refused while the user was already typing the next */
let refusedLines = [];
let noticeSaysSaved = false;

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
  if (!state) return;
  sessionStorage.settings = JSON.stringify(settings);
  const { view, saved } = state;
  const { task, position } = view;
  const scene = sceneOf(view);
  const focused = envelopes().findIndex((each) => each.parentElement?.contains(document.activeElement));
  const { identity = '', selector = '' } = envelopes()[focused]?.parentElement?.dataset ?? {};
  document.body.classList.toggle('both', Boolean(task?.correct));
  document.body.classList.toggle('is-solved', Boolean(task?.lesson) && !task?.correct);
  part('fields').hidden = !settings.fields;
  part('code').hidden = !settings.code;
  drawHeader(view, saved, settings);
  if (task) /** @type {HTMLSelectElement} */ (part('puzzle')).value = task.name;
  drawTexts(view, saved, settings);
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
  drawNotice([...refusedLines, ...message.split('\n')].filter(Boolean), isOk && !refusedLines.length);
}

/**
 * Each puzzle that this tab opens is an entry in the browser's history, so that Back returns to the one before.
 *
 * @param {string | undefined} puzzle
 * @param {boolean} isChosen
 */
function notePuzzle(puzzle, isChosen) {
  if (history.state?.puzzle !== puzzle) history[isChosen ? 'pushState' : 'replaceState']({ puzzle }, '');
}

/**
 * @param {State} next
 * @param {Action | undefined} action that has led to it; none if the run has changed elsewhere, or not at all
 */
function adopt(next, action) {
  const { view, revision } = next;
  const isReplaced = revision.run !== state?.revision.run || (!action && revision.version !== state.revision.version);
  const isSameView = JSON.stringify(view) === JSON.stringify(state?.view);
  if (isReplaced) generation++;
  if (isReplaced || (action?.action === 'add' && view.actions.at(-1)?.verb === 'partition')) selected = [];
  if (isReplaced || action) {
    const goesBack = view.position.events < (state?.view.position.events ?? 0);
    before = isReplaced || goesBack || action?.action === 'compare' ? undefined : state?.view.position;
  }
  if (isReplaced) part('menu').togglePopover(false);
  notePuzzle(view.task?.name, action?.action === 'open' && !action.isFromHistory);
  setRevision(revision);
  state = isSameView && state ? { ...next, view: state.view } : next;
}

/**
 * @param {Action | undefined} action none to fetch the state again
 * @param {(isPerformed: boolean) => void} [onReply] is called before the reply is shown
 */
async function exchange(action, onReply) {
  const after = state?.view.position.steps.length ?? 0;
  const count = (state ? lastAction(state.view.position) : 0) + Number(action?.by ?? 0);
  const reply = await ask(action && { after, count, ...action });
  const next = reply.state;
  const hasChanged = Boolean(state && next && next.revision.version !== state.revision.version);
  const performed = hasChanged && !reply.isStale ? action : undefined;
  const added = performed?.action === 'add' ? next?.view.actions.at(-1) : undefined;
  if (added) await picture.depart(added);
  await endOfClick();
  onReply?.(reply.ok || Boolean(performed));
  drawProblem(next ? next.codeProblem && `${say('earlier-code')}\n${next.codeProblem}` : reply.message);
  if (action) showNotice(next ? reply.message : '', reply.ok);
  else if (hasChanged) showNotice(say('caught-up'), true);
  else if (next && !reply.ok && !next.codeProblem) showNotice(reply.message, false);
  // the file may have been changed or deleted since
  else if (noticeSaysSaved && next?.saved.content !== 'this-run') showNotice('', true);
  if (action) noticeSaysSaved = action.action === 'save' && reply.ok;
  if (!action && JSON.stringify(next) === JSON.stringify(state)) return; // the history stays scrolled as it is
  if (next) adopt(next, performed);
  draw();
  if (added && next) picture.replay(next.view.position);
}

/**
 * @param {Action} requested
 * @param {(isPerformed: boolean) => void} [onReply]
 */
function send(requested, onReply) {
  const madeFor = generation;
  if (!waitingRequests()) refusedLines = [];
  enqueue(async () => {
    const isOutdated = madeFor !== generation && requested.action !== 'open';
    const action = state && !isOutdated ? resolveAction(requested, state.view.position) : undefined;
    if (action) return exchange(action, onReply);
    onReply?.(false);
    if (state) showNotice(say(isOutdated ? 'outdated' : 'message-gone'), false);
    draw();
  });
}

function refresh() {
  if (!document.hidden || !state) enqueue(() => exchange(undefined));
}

/** @param {() => Promise<void>} [choose] selects another event than the last one */
async function updateCode(choose) {
  if (!state || !settings.code) return;
  await code.follow(state.view);
  await choose?.();
  markInHistory(code.selection());
}

/** @param {() => Promise<void>} choose */
function openCode(choose) {
  if (!settings.code) {
    settings.code = true;
    draw();
  }
  part('code').scrollIntoView({ block: 'nearest' });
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
  hint: ({ puzzle, count }) => (settings.hints[String(puzzle)] = Number(count)),
  'close-notice': () => drawNotice([], true),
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
  // in a narrow window, the panels lie below the history
  if (action.action === 'toggle') document.getElementById(action.name)?.scrollIntoView({ block: 'nearest' });
});

document.addEventListener('submit', (event) => {
  event.preventDefault();
  const line = input.value;
  input.value = '';
  if (!line.trim()) return;
  send({ action: 'add', line }, (isPerformed) => {
    if (isPerformed) return;
    if (input.value || waitingRequests() > 1) refusedLines.push(say('line-refused', { line }));
    else input.value = line;
  });
});

/** The list of puzzles takes all keys while it has the focus, so a choice with the mouse gives the focus back. */
let usesMouse = false;
document.addEventListener('pointerdown', () => (usesMouse = true));
document.addEventListener('keydown', () => (usesMouse = false));

document.addEventListener('change', ({ target }) => {
  const field = /** @type {HTMLInputElement} */ (target);
  const { id, value } = field;
  if (id === 'puzzle') {
    send({ action: 'open', puzzle: value });
    if (usesMouse) field.blur();
  } else if (id === 'fork') {
    // the field is drawn again with the event that was reached, unless the user has typed on
    send({ action: 'fork', event: Number(value) }, () => {
      if (field.value === value) field.remove();
    });
  }
});

listenToKeys(
  (choice) => send({ action: 'add', ...choice }),
  () => {
    selected = [];
    drawNotice([], true);
    draw();
  },
);

// The user may come back from the editor, with other code, or from another tab.
window.addEventListener('focus', refresh);
document.addEventListener('visibilitychange', refresh);
window.addEventListener('popstate', ({ state: entry }) => {
  if (entry?.puzzle) send({ action: 'open', puzzle: entry.puzzle, isFromHistory: true });
});
window.addEventListener('hashchange', () => location.reload());
window.addEventListener('resize', draw);
part('pictures').addEventListener('toggle', draw, { capture: true }); // a card has become larger or smaller

document.title = say('title');
['placeholder', 'aria-label'].forEach((attribute) => input.setAttribute(attribute, say('type')));
refresh();
