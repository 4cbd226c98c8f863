// SPDX-License-Identifier: Apache-2.0
// Draws the nodes and the messages of a run that stands still. The Java record `Position` explains the data.

import { actionButton, redraw } from './redraw.js';
import { html, lastEntries, logCell, roleName, say, variableSection } from './shared.js';

/**
 * @typedef {{role?: string, currentTerm?: number, votedFor?: string, commitIndex?: number, log?: string, configuration?: number, buckets?: Record<string, string>}} State
 * @typedef {{name: string, server: boolean, up: boolean, commands: string[], unreachable: string[], state: State, fields: Record<string, string>, timers: {name: string, millis: number}[], history: string[]}} SimNode
 * @typedef {{from: string, to: string, kind: string, text: string, selector: string, held: boolean, ineffective: boolean}} Message
 * @typedef {{steps: {effects: string[], skipped: boolean}[], nodes: SimNode[], messages: Message[], moreMessages: number, end: ?object, events: number, micros: number}} Position
 * @typedef {import('./explore-run.js').View} View
 */

const MAX_LOG_CELLS = 8;

/** @type {Record<string, string[]>} the arguments of each command, after the node */
export const ARGUMENTS = {
  propose: ['value'],
  put: ['key', 'value'],
  append: ['key', 'value'],
  get: ['key'],
  delete: ['key'],
  txn: ['operations'],
  move: ['bucket', 'group'],
  join: ['group'],
  leave: ['group'],
  query: [],
};

/**
 * A button that adds a line to the run.
 *
 * @param {string} label
 * @param {string} line
 * @param {Record<string, string>} [attributes]
 */
function lineButton(label, line, attributes = {}) {
  return actionButton(label, { action: 'add', line }, { 'data-line': line, title: line, ...attributes });
}

/**
 * Gives a button a key, which it shows.
 *
 * @param {string} key
 * @param {HTMLElement} button
 */
export function withKey(key, button) {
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

/** @param {SimNode} node */
function stateLines({ name, state }) {
  if (!state.role) return [];
  const entries = lastEntries(state.log ?? '', MAX_LOG_CELLS).slice(-MAX_LOG_CELLS);
  const cells = entries.map(({ index, term }) => logCell(index, term, index <= (state.commitIndex ?? 0) ? ['committed'] : []));
  const vote = state.votedFor && name.startsWith('n') ? say('vote', { name: state.votedFor }) : '';
  return [
    html('p', {}, html('b', {}, say('term', { term: state.currentTerm ?? 0 })), ' ', html('span', { class: 'faint' }, vote)),
    html('p', { title: state.log }, say('log'), entries[0]?.index > 1 ? ' … ' : ' ', cells.length ? cells : state.log || say('empty')),
    html('p', {}, state.configuration === undefined ? '' : say('configuration', { version: state.configuration })),
    ...Object.entries(state.buckets ?? {}).map(([bucket, status]) => html('p', { class: 'history' }, `${say('bucket', { bucket })}: ${status}`)),
  ];
}

/**
 * @param {SimNode} node
 * @param {Record<string, string>} defaults
 * @param {string[]} verbs
 */
function commandForm(node, defaults, verbs) {
  if (!verbs.length) return undefined;
  const inputs = [...new Set(verbs.flatMap((verb) => ARGUMENTS[verb]))].map((name) =>
    html('label', { class: 'faint' }, say(`argument.${name}`), html('input', { name, value: defaults[name], autocomplete: 'off' })),
  );
  const buttons = verbs.map((verb) => html('button', { value: verb }, verb));
  const rows = node.commands.length === 1 ? [[...inputs, ...buttons]] : [inputs, buttons];
  return html('form', { 'data-node': node.name }, rows.map((row) => html('div', { class: 'row' }, row)));
}

/**
 * @param {SimNode} node
 * @param {Record<string, string>} defaults
 */
function card(node, defaults) {
  const isRaft = node.up && node.server;
  const role = isRaft ? (node.state.role ?? '') : node.up ? 'client' : 'down';
  const power = node.up ? 'crash' : 'restart';
  // by name, so that a button stays in its place
  const timers = [...node.timers]
    .sort((one, other) => one.name.localeCompare(other.name))
    .map(({ name, millis }) => lineButton(name, `timeout ${node.name} ${name}`, { class: 'timer', title: say('fire', { millis }) }));
  return html(
    'section',
    { class: `node ${role}`, 'aria-label': node.name },
    html(
      'h2',
      { class: 'row' },
      html('label', {}, html('input', { type: 'checkbox', value: node.name }), node.name),
      html('span', { class: 'last' }, isRaft ? roleName(role) : say(role)),
    ),
    html('div', {}, stateLines(node), node.history.map((line) => html('p', { class: 'history' }, line))),
    html('p', { class: 'warning history' }, node.unreachable.length ? say('cut-off', { names: node.unreachable.join(' ') }) : ''),
    html('div', { class: 'row actions' }, timers.length ? html('span', { class: 'faint history' }, say('timers')) : undefined, timers),
    html('div', {}, ...[false, true].map((isTxn) => commandForm(node, defaults, node.commands.filter((verb) => (verb === 'txn') === isTxn)))),
    node.server ? lineButton(say(power), `${power} ${node.name}`) : undefined,
  );
}

/** @param {Message} message */
function messageRow({ from, to, kind, text, selector, held, ineffective }) {
  return html(
    'tr',
    {},
    html(
      'td',
      { class: 'short' },
      lineButton(say('deliver'), `deliver ${selector}`, { class: 'main' }),
      ['drop', 'duplicate'].map((verb) => lineButton(say(verb), `${verb} ${selector}`)),
      lineButton(say(held ? 'held' : 'hold'), `hold ${selector}`, { title: say('hold-help'), ...disabledIf(held) }),
    ),
    html('td', { class: 'short' }, html('b', {}, `${from} → ${to}`)),
    html('td', {}, kind, ' ', html('span', { class: 'faint' }, text), ' ', html('span', { class: 'warning' }, ineffective ? say('ineffective') : '')),
  );
}

/**
 * Explains the messages in flight, or why there are none.
 *
 * @param {View} view
 */
function trafficRemark({ position: { nodes, messages, end }, task }) {
  if (messages.length) return messages.some(({ text }) => text.includes('@')) ? say('notation') : '';
  if (end || task?.showsCorrect) return '';
  const waiting = nodes.find(({ server, timers }) => !server && timers.some(({ name }) => name.endsWith('attempt')));
  const advice = waiting ? say('client-waits', { name: waiting.name }) : say('no-messages');
  return nodes.some(({ unreachable }) => unreachable.length) ? `${say('lost-at-cut')} ${advice}` : advice;
}

/**
 * A value that no action has written yet.
 *
 * @param {View} view
 */
function newValue(view) {
  const words = new Set(view.actions.slice(0, view.position.steps.length).flatMap(({ text }) => text.toLowerCase().split(' ')));
  let number = 1;
  while (words.has(`v${number}`)) number++;
  return `v${number}`;
}

/**
 * @param {View} view
 * @param {string[]} ticked the names of the nodes whose boxes are ticked
 */
export function drawSystem(view, ticked) {
  const { nodes, messages, moreMessages } = view.position;
  const value = newValue(view);
  const operations = view.keys.map((key) => `put ${key} ${value}`).join(' ') || 'get k';
  const defaults = { key: 'k', value, bucket: '1', group: '1', operations };
  redraw('nodes', ...nodes.map((node) => card(node, defaults)));
  const keys = view.keys.map((key, bucket) => say('key-in-bucket', { key, bucket }));
  redraw('legend', [say(['sharded', 'transactions'].includes(view.system) ? 'sharded-legend' : 'log-legend'), ...keys].join(' '));
  const names = ticked.join(' ');
  const [label, settle] = ticked.length > 1 ? [say('settle-among', { names }), `settle ${names}`] : [say('settle'), 'settle'];
  redraw(
    'tools',
    withKey('a', lineButton(label, settle, { title: say('settle-help') })),
    withKey('n', lineButton(say('until-change'), 'run', { title: say('run-help') })),
    withKey('t', lineButton(say('one-second'), 'run 1000', { title: say('run-help') })),
    lineButton(say('partition'), `partition ${names}`, { class: 'last', ...disabledIf(!ticked.length) }),
    lineButton(say('heal'), 'heal', disabledIf(nodes.every((node) => !node.unreachable.length))),
  );
  redraw(
    'traffic',
    html('h2', {}, say('in-flight', { count: messages.length + moreMessages }), ' ', html('span', { class: 'faint' }, trafficRemark(view))),
    html('table', {}, html('tbody', {}, messages.map(messageRow))),
  );
}

/**
 * Lists the fields of nodes, and marks those that had other values before.
 *
 * @param {SimNode[]} nodes
 * @param {SimNode[]} before
 */
export function drawFields(nodes, before) {
  const tables = nodes.flatMap(({ name, fields }) => {
    const old = before.find((node) => node.name === name)?.fields ?? fields;
    const removed = Object.fromEntries(Object.keys(old).map((field) => [field, null]));
    const events = [{ kind: 'start', variables: old }, { kind: 'start', variables: { ...removed, ...fields } }];
    return variableSection({ events }, 1, name) ?? [];
  });
  const isChanged = (/** @type {HTMLElement} */ table) => Number(Boolean(table.querySelector('.changed')));
  tables.sort((one, other) => isChanged(other) - isChanged(one));
  redraw('fields', html('p', { class: 'faint' }, say(tables.length ? 'fields-help' : 'no-fields')), ...tables);
}
