// SPDX-License-Identifier: Apache-2.0
// The buttons and menus that add an action to the run. A puzzle offers only those that it needs.

import { actionButton, part, redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

/**
 * @typedef {import('./texts.js').View} View
 * @typedef {import('./cards.js').SimNode} SimNode
 * @typedef {{label: string, line: string, key?: string, action?: string, identity?: string}} Choice
 * @typedef {{view: View, offers: (control: string) => boolean, shows: (node: SimNode) => boolean, selected: string[]}} Scene
 */

/** The timers of the reference and of the given code, by the last part of their names. */
const KNOWN_TIMERS = ['election', 'heartbeat', 'attempt', 'deadline', 'request-timeout', 'poll', 'sweep'];

/** @type {[RegExp, (...words: string[]) => string][]} lines of a run file, and their plain words */
const EXPLANATIONS = [
  [/^run (\d+)$/, (millis) => say('explained-run', { seconds: Number(millis) / 1000 })],
  [/^run$/, () => say('until-change')],
  [/^(settle|heal)$/, (verb) => say(verb)],
  [/^settle (.+)$/, (names) => say('settle-among', { names })],
  [/^partition (.+)$/, (names) => say('partition', { names })],
  [/^(crash|restart) (\S+)$/, (verb, server) => `${say(verb)} ${server}`],
  [/^timeout (\S+)$/, (actor) => say('event-of', { actor, words: say('next-timer') })],
  [
    new RegExp(`^timeout (\\S+) (?:\\S+/)?(${KNOWN_TIMERS.join('|')})$`),
    (actor, kind) => say('event-of', { actor, words: say(`timer.${kind}`) }),
  ],
  [/^move (\S+) (\d+) (\d+)$/, (actor, bucket, gid) => say('event-of', { actor, words: say('move', { bucket, gid }) })],
  [
    /^(join|leave) (\w+)([ \d]+)$/,
    (verb, actor, gids) => say('event-of', { actor, words: verb + gids.replace(/\d+/g, 'g$&') }),
  ],
  [
    /^(propose|get|put|append|delete|txn|query) (\w+)( .*|)$/,
    (verb, actor, rest) => say('event-of', { actor, words: verb + rest }),
  ],
  [
    /^(deliver|drop|duplicate|hold) ([\w-]+) ([\w-]+)( [a-z]+)?(?: \d+)?$/i,
    (verb, sender, receiver, kind) =>
      say(`explained-${verb.toLowerCase()}`, {
        sender,
        receiver,
        kind: say(!kind ? 'kind-message' : /reply$/i.test(kind) ? 'kind-reply' : 'kind-request'),
      }),
  ],
];

/**
 * An action in the words of the buttons. A line in an unusual form stays as it was typed.
 *
 * @param {string} action
 */
export function explained(action) {
  for (const [pattern, words] of EXPLANATIONS) {
    const match = pattern.exec(action);
    if (match) return words(...match.slice(1));
  }
  return action;
}

/**
 * Gives a button a key, which it shows.
 *
 * @param {string | undefined} key
 * @param {HTMLElement} button
 */
export function withKey(key, button) {
  if (!key) return button;
  button.setAttribute('aria-keyshortcuts', key);
  button.append(html('kbd', {}, key));
  return button;
}

/**
 * @param {boolean} isDisabled
 * @returns {Record<string, string>}
 */
export function disabledIf(isDisabled) {
  return isDisabled ? { disabled: '' } : {};
}

/**
 * @param {Choice} choice
 * @param {Record<string, string>} [attributes]
 */
export function lineButton({ label, line, key, action = 'add', identity = '' }, attributes = {}) {
  return withKey(
    key,
    actionButton(label, { action, line, identity }, { 'data-line': line, title: line, ...attributes }),
  );
}

/**
 * A button that opens a menu; none if the menu would be empty.
 *
 * @param {Choice[]} choices
 * @param {string} [label]
 */
export function menuButton(choices, label) {
  const attributes = {
    type: 'button',
    class: label ? 'command' : 'more',
    'aria-haspopup': 'menu',
    'aria-label': label ?? say('more'),
    title: choices.map((choice) => choice.label).join(' · '),
  };
  return choices.length
    ? html('button', { ...attributes, 'data-menu': JSON.stringify(choices) }, label ?? '⋯')
    : undefined;
}

/** @param {HTMLElement} button */
export function openMenu(button) {
  const menu = part('menu');
  menu.replaceChildren(
    ...JSON.parse(button.dataset.menu ?? '[]').map((/** @type {Choice} */ choice) =>
      lineButton(choice, { role: 'menuitem' }),
    ),
  );
  button.focus();
  menu.showPopover();
  const { left, bottom } = button.getBoundingClientRect();
  menu.style.left = `${Math.min(left, innerWidth - menu.offsetWidth - 4)}px`;
  menu.style.top = `${Math.min(bottom + 2, innerHeight - menu.offsetHeight - 4)}px`;
  menu.querySelector('button')?.focus();
}

/**
 * The timers of a node under plain names, sorted so that each button stays in its place.
 *
 * @param {SimNode} node
 * @param {Scene} scene
 */
export function timersOf({ name: node, timers, server, commands, group, state }, { view, offers }) {
  const kindOf = (/** @type {string} */ name) => name.slice(name.lastIndexOf('/') + 1);
  const isAlone = view.position.nodes.filter((other) => other.group === group).length === 1;
  const rare = [
    'deadline',
    'request-timeout',
    ...(isAlone ? ['heartbeat'] : []),
    ...(state.role === 'leader' ? [] : ['poll', 'sweep']),
  ];
  return timers
    .filter(({ name }) => offers(kindOf(name)))
    .sort((one, other) => one.name.localeCompare(other.name))
    .map(({ name }) => {
      const kind = kindOf(name);
      const plain = KNOWN_TIMERS.includes(kind) ? say(`timer.${kind}`) : name;
      const isOfQuery =
        name.includes('config-client/') &&
        node !== 'admin' &&
        timers.some((other) => !other.name.includes('config-client/'));
      const isRare = isOfQuery || rare.includes(kind) || (!server && commands.length > 0);
      return {
        label: isOfQuery ? say('timer-of-query', { timer: plain }) : plain,
        line: `timeout ${node} ${name}`,
        isRare,
      };
    });
}

/**
 * A value that no action has written yet.
 *
 * @param {View} view
 */
function newValue(view) {
  const words = new Set(
    view.actions.slice(0, view.position.steps.length).flatMap(({ text }) => text.toLowerCase().split(/\W/)),
  );
  let number = 1;
  while (words.has(`v${number}`)) number++;
  return `v${number}`;
}

/**
 * The commands that a node can be given with one click.
 *
 * @param {SimNode} node
 * @param {Scene} scene
 * @returns {Choice[]}
 */
export function commandsOf({ name, commands }, { view, offers }) {
  const value = newValue(view);
  const allKeys = view.keys.length ? view.keys : ['k'];
  const keys = offers('all') ? allKeys : ['k'];
  const writes = keys.map((key) => `${key} ${value}`);
  /** @type {Record<string, string[]>} */
  const operands = {
    propose: [value],
    put: writes,
    append: writes,
    get: keys,
    delete: keys,
    join: ['1', '2'],
    leave: ['1', '2'],
    query: [''],
    txn: [allKeys.map((key) => `put ${key} ${value}`).join(' '), allKeys.map((key) => `get ${key}`).join(' ')],
    move: [...(offers('all') ? ['0 1', '0 2'] : []), '1 1', '1 2'],
  };
  return commands.filter(offers).flatMap((verb) =>
    operands[verb].map((words) => {
      const label =
        verb === 'move' ? say('move', { bucket: words[0], gid: words[2] }) : `${verb} ${words.replace(/^\d$/, 'g$&')}`;
      return { label, line: `${verb} ${name} ${words}`.trim() };
    }),
  );
}

/**
 * Says what can be done next, or why no message is in flight.
 *
 * @param {View} view
 */
function advice({ position: { nodes, messages } }) {
  if (messages.length) return say('click-envelope');
  const waiting = nodes.find(({ history }) => history.at(-1)?.endsWith('…'));
  return waiting ? say('client-waits', { name: waiting.name }) : say('no-messages');
}

/**
 * The actions that concern the whole network.
 *
 * @param {Scene} scene
 */
export function drawTools({ view, offers, selected }) {
  const { nodes, messages, end } = view.position;
  const names = selected.join(' ');
  const settle =
    selected.length > 1
      ? { label: say('settle-among', { names }), line: `settle ${names}` }
      : { label: say('settle'), line: 'settle' };
  const tools = [
    lineButton({ ...settle, key: 'a' }, { title: say('settle-help'), ...disabledIf(!messages.length) }),
    offers('all') && lineButton({ label: say('until-change'), line: 'run', key: 'n' }, { title: say('run-help') }),
    offers('run') && lineButton({ label: say('one-second'), line: 'run 1000', key: 't' }, { title: say('run-help') }),
    offers('partition') &&
      names &&
      lineButton({ label: say('partition', { names }), line: `partition ${names}`, key: 'p' }),
    nodes.some((node) => node.unreachable.length) && lineButton({ label: say('heal'), line: 'heal', key: 'l' }),
    html('span', { class: 'faint' }, advice(view)),
  ];
  redraw('tools', ...(end || view.task?.correct ? [] : tools.map((tool) => tool || undefined)));
}
