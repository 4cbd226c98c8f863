// SPDX-License-Identifier: Apache-2.0
// The buttons and menus that add an action to the run. A puzzle offers only those that it needs.

import { actionButton, part, redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

/**
 * @typedef {import('./texts.js').View} View
 * @typedef {import('./cards.js').SimNode} SimNode
 * @typedef {{
 *   label: string,
 *   line: string,
 *   key?: string,
 *   action?: string,
 *   verb?: string,
 *   selector?: string,
 *   identity?: string,
 * }} Choice
 * @typedef {{
 *   view: View,
 *   offers: (control: string) => boolean,
 *   shows: (node: SimNode) => boolean,
 *   selected: string[],
 * }} Scene
 */

/** The timers of the reference and of the given code, by the last part of their names. */
const KNOWN_TIMERS = ['election', 'heartbeat', 'attempt', 'deadline', 'request-timeout', 'poll', 'sweep'];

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
 * The attributes of a button that takes one step back or forth, also if it is clicked quickly.
 *
 * @param {boolean} isDisabled
 */
export function stepUnless(isDisabled) {
  return { 'data-repeats': '', ...disabledIf(isDisabled) };
}

/**
 * @param {Choice} choice
 * @param {Record<string, string>} [attributes]
 */
export function lineButton({ label, key, ...action }, attributes = {}) {
  const allAttributes = { 'data-line': action.line, title: action.line, ...attributes };
  return withKey(key, actionButton(label, { action: 'add', ...action }, allAttributes));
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
  menu.style.left = `${Math.max(0, Math.min(left, document.documentElement.clientWidth - menu.offsetWidth - 4))}px`;
  menu.style.top = `${Math.min(bottom + 2, innerHeight - menu.offsetHeight - 4)}px`;
  menu.querySelector('button')?.focus();
}

/**
 * The timers of a node under plain names, sorted so that each button stays in its place.
 *
 * @param {SimNode} node
 * @param {Scene} scene
 */
export function timersOf(node, { view, offers }) {
  const names = node.timers.map(({ name }) => name).sort((one, other) => one.localeCompare(other));
  const belongsToConfigClient = (/** @type {string} */ name) => name.includes('config-client/');
  const choices = [];
  for (const name of names) {
    const kind = name.slice(name.lastIndexOf('/') + 1);
    if (!offers(kind)) continue;
    const plain = KNOWN_TIMERS.includes(kind) ? say(`timer.${kind}`) : name;
    const isOfQuery = belongsToConfigClient(name) && node.name !== 'admin' && !names.every(belongsToConfigClient);
    choices.push({
      label: isOfQuery ? say('timer-of-query', { timer: plain }) : plain,
      line: `timeout ${node.name} ${name}`,
      isRare: isOfQuery || isRarelyNeeded(kind, node, view),
    });
  }
  return choices;
}

/**
 * @param {string} kind of a timer
 * @param {SimNode} node
 * @param {View} view
 */
function isRarelyNeeded(kind, node, view) {
  const isIdleClient = !node.server && node.commands.length > 0;
  if (isIdleClient || kind === 'deadline' || kind === 'request-timeout') return true;
  if (kind === 'heartbeat') return view.position.nodes.filter(({ group }) => group === node.group).length === 1;
  return (kind === 'poll' || kind === 'sweep') && node.state.role !== 'leader';
}

/**
 * A value that no action has written yet.
 *
 * @param {View} view
 */
function newValue(view) {
  const performed = view.actions.slice(0, view.position.steps.length);
  const words = new Set(performed.flatMap((action) => action.arguments));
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
export function commandsOf({ name, commands }, scene) {
  const choices = [];
  for (const verb of commands.filter(scene.offers)) {
    for (const operands of operandsOf(verb, scene)) {
      choices.push({ label: commandLabel(verb, operands), line: [verb, name, ...operands].join(' ') });
    }
  }
  return choices;
}

/**
 * @param {string} verb
 * @param {Scene} scene
 * @returns {(string | number)[][]} the operands of each command that is offered
 */
function operandsOf(verb, { view, offers }) {
  const value = newValue(view);
  const allKeys = view.keys.length ? view.keys : ['k'];
  const keys = offers('all') ? allKeys : ['k'];
  const buckets = offers('all') ? [0, 1] : [1];
  const gids = [1, 2];
  switch (verb) {
    case 'propose':
      return [[value]];
    case 'put':
    case 'append':
      return keys.map((key) => [key, value]);
    case 'get':
    case 'delete':
      return keys.map((key) => [key]);
    case 'txn':
      return [allKeys.flatMap((key) => ['put', key, value]), allKeys.flatMap((key) => ['get', key])];
    case 'join':
    case 'leave':
      return gids.map((gid) => [gid]);
    case 'move':
      return buckets.flatMap((bucket) => gids.map((gid) => [bucket, gid]));
    default:
      return [[]];
  }
}

/**
 * @param {string} verb
 * @param {(string | number)[]} operands
 */
function commandLabel(verb, operands) {
  if (verb === 'move') return say('move', { bucket: operands[0], gid: operands[1] });
  if (verb === 'join' || verb === 'leave') return `${verb} g${operands[0]}`;
  return [verb, ...operands].join(' ');
}

/**
 * Says what can be done next, or why no message is in flight.
 *
 * @param {View} view
 */
function advice({ position: { nodes, messages } }) {
  if (messages.length) return say('click-envelope');
  const waiting = nodes.find((node) => node.waiting);
  return waiting ? say('client-waits', { name: waiting.name }) : say('no-messages');
}

/**
 * The actions that concern the whole network.
 *
 * @param {Scene} scene
 */
export function drawTools({ view, offers, selected }) {
  const { nodes, messages, end } = view.position;
  if (end || view.task?.correct) {
    redraw('tools');
    return;
  }
  const names = selected.join(' ');
  const settle =
    selected.length > 1
      ? { label: say('settle-among', { names }), line: `settle ${names}` }
      : { label: say('settle'), line: 'settle' };
  const tools = [lineButton({ ...settle, key: 'a' }, { title: say('settle-help'), ...disabledIf(!messages.length) })];
  if (offers('all')) {
    tools.push(lineButton({ label: say('until-change'), line: 'run', key: 'n' }, { title: say('run-help') }));
  }
  if (offers('run')) {
    tools.push(lineButton({ label: say('one-second'), line: 'run 1000', key: 't' }, { title: say('run-help') }));
  }
  if (offers('partition') && names) {
    tools.push(lineButton({ label: say('partition', { names }), line: `partition ${names}`, key: 'p' }));
  }
  if (nodes.some((node) => node.unreachable.length)) {
    tools.push(lineButton({ label: say('heal'), line: 'heal', key: 'l' }));
  }
  redraw('tools', ...tools, html('span', { class: 'faint' }, advice(view)));
}
