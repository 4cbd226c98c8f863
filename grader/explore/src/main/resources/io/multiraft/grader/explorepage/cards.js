// SPDX-License-Identifier: Apache-2.0
// Draws a server or a client. The Java record `Position` explains the data.

import { actionButton } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { lastEntries, logCell, progressOf } from '../timeline/log-cell.js';
import { roleName, say } from '../timeline/messages.js';
import { dataView } from '../timeline/notation.js';
import { commandsOf, lineButton, menuButton, timersOf } from './controls.js';

/**
 * @typedef {{role?: string, currentTerm?: number, votedFor?: string, commitIndex?: number, lastApplied?: number, log?: string, configuration?: number} & import('../timeline/notation.js').Data} State
 * @typedef {{name: string, group: string, server: boolean, scripted: boolean, up: boolean, commands: string[], unreachable: string[], firstRole: ?string, state: State, fields: Record<string, string>, timers: {name: string, millis: number}[], history: string[]}} SimNode
 * @typedef {import('./picture.js').Position} Position
 * @typedef {import('./controls.js').Scene} Scene
 */

const MAX_LOG_CELLS = 5;
const MAX_FACTS = 6;
const MAX_BUTTONS = 3;

/**
 * @param {State} state
 * @param {Record<string, string>} commands by keys such as `3@2`
 * @param {State} other the log is marked if it differs from this one
 */
function logView(state, commands, other) {
  const differs = state.log !== other.log || state.commitIndex !== other.commitIndex;
  const entries = lastEntries(state.log ?? '', MAX_LOG_CELLS).slice(-MAX_LOG_CELLS);
  const cells = entries.map(({ index, term }) => {
    const command = commands[`${index}@${term}`];
    return html(
      'span',
      { class: 'slot', 'data-part': `entry:${index}`, title: command },
      logCell(index, term, [progressOf(index, state)]),
      html('b', {}, command),
    );
  });
  return html(
    'div',
    { class: differs ? 'log changed' : 'log', title: state.log },
    entries[0]?.index > 1 ? '…' : '',
    cells.length ? cells : html('span', { class: 'faint' }, state.log || say('empty-log')),
  );
}

/**
 * From lab 2 on, Raft is folded into the entries that wait to be applied.
 *
 * @param {State} state
 * @param {State} other
 */
function serviceView(state, other) {
  const count = (lastEntries(state.log ?? '', 1).at(-1)?.index ?? 0) - (state.lastApplied ?? 0);
  const data = dataView(state, other, MAX_FACTS);
  return [
    state.configuration === undefined
      ? undefined
      : html('p', { class: 'faint' }, say('configuration', { version: state.configuration })),
    ...(data.length || !state.facts
      ? data
      : [html('p', { class: 'faint' }, say(state.buckets ? 'no-buckets' : 'no-data'))]),
    count > 0 ? html('p', { class: 'waiting' }, say('not-applied', { count })) : undefined,
  ];
}

/**
 * The facts of a server, those that only the other state has, and the keys of a harm that it lacks.
 * The sessions of config servers matter only in lab 3.
 *
 * @param {SimNode} node
 * @param {string[]} harmed
 * @param {State} other its state before the last action, or in the other system
 */
function shownFacts({ group, state: { facts, buckets, role } }, harmed, other) {
  if (!facts || group === 'cfg') return facts?.filter(({ kind }) => kind !== 'session');
  const missing = harmed
    .flatMap((name) => [...name.matchAll(/^leaders key:(\d+):(.*)/g)])
    .map(([, bucket, key]) => ({
      kind: 'value',
      id: `value:${key}`,
      bucket: Number(bucket),
      text: say('missing', { key }),
    }))
    .filter(() => role === 'leader');
  const gone = (other.facts ?? [])
    .filter(({ kind, id }) => kind !== 'version' && missing.every((fact) => fact.id !== id))
    .map((fact) => ({ ...fact, kind: 'gone' }));
  const absent = [...missing, ...gone].filter(
    (fact) =>
      facts.every(({ id }) => id !== fact.id) && (buckets?.some(({ bucket }) => bucket === fact.bucket) ?? true),
  );
  return [...facts, ...absent];
}

/**
 * The buttons of a card, and the other actions for its menu.
 *
 * @param {SimNode} node
 * @param {Scene} scene
 * @param {boolean} isCompact
 */
function controlsOf(node, scene, isCompact) {
  const { name, up, server, state } = node;
  const { offers } = scene;
  const allTimers = timersOf(node, scene);
  const timers = isCompact ? [] : allTimers.filter(({ isRare }) => !isRare).slice(0, MAX_BUTTONS);
  const commands = commandsOf(node, scene);
  const own = commands.length ? [{ label: say('other-command'), line: commands[0].line, action: 'type' }] : [];
  const shown = server && state.role !== 'leader' ? [] : commands;
  const restart = { label: say(up ? 'crash-and-restart' : 'restart'), line: `restart ${name}` };
  const buttons = [
    ...timers.map((timer) => lineButton(timer, { class: 'timer' })),
    ...(shown.length > MAX_BUTTONS
      ? [menuButton([...shown, ...own], say('send'))]
      : shown.map((command) => lineButton(command, { class: 'command' }))),
    !up && server && !scene.view.position.end && !scene.view.task?.correct ? lineButton(restart) : undefined,
  ];
  const others = [
    ...(server && up && offers('crash') ? [{ label: say('crash'), line: `crash ${name}` }, restart] : []),
    ...(offers('partition') ? [{ label: say('partition', { names: name }), line: `partition ${name}` }] : []),
    ...(offers('all') ? [...allTimers.filter((timer) => !timers.includes(timer)), ...own] : []),
  ];
  return { buttons, others };
}

/**
 * @param {SimNode} node
 * @param {Position} position
 * @param {Position | undefined} other what differs from this position is marked
 * @param {Scene} scene
 * @returns {HTMLElement}
 */
export function card(node, position, other, scene) {
  const { name, state, history } = node;
  const old = other?.nodes.find((each) => each.name === name)?.state ?? state;
  const isRaft = scene.view.system === 'raft';
  const peers = position.nodes.filter(({ group, scripted }) => group === node.group && !scripted);
  const isAlone = peers.length === 1 && !isRaft && state.role === 'leader';
  // the servers of several groups do not all have room for their data, and a follower usually has that of its leader
  const dataOf = (/** @type {SimNode} */ each) => JSON.stringify([each.state.facts, each.state.buckets]);
  const twin = [...peers.filter((each) => each.up && each.state.role === 'leader'), ...peers].find(
    (each) => dataOf(each) === dataOf(node),
  );
  const isCompact = /^(g|cfg)/.test(node.group) && twin !== node;
  const role = node.scripted ? 'lane-test' : !node.up ? 'legend-crash' : node.server ? undefined : 'lane-client';
  const status = role
    ? say(role)
    : isAlone || !state.role
      ? ''
      : say('role-and-term', { role: roleName(state.role), term: state.currentTerm ?? 0 });
  const vote =
    state.votedFor && state.votedFor !== say('no-known-vote') ? say('vote', { name: state.votedFor }) : say('no-vote');
  const { buttons, others } = node.scripted ? { buttons: [], others: [] } : controlsOf(node, scene, isCompact);
  const content = () => {
    if (!node.server)
      return history.map((line, at) =>
        html('p', { class: 'call', 'data-part': at === history.length - 1 && 'result' }, line),
      );
    const applied = html(
      'p',
      { 'data-part': 'result' },
      history.length
        ? say('applied', {
            commands: ((state.lastApplied ?? 0) > history.length ? ['…', ...history] : history).join(', '),
          })
        : '',
    );
    if (isRaft)
      return [
        html('p', { class: old.votedFor === state.votedFor ? 'faint' : 'changed' }, vote),
        logView(state, position.entries, scene.view.task?.correct ? old : state),
        applied,
      ];
    return isCompact
      ? [html('p', { class: 'faint' }, say('same-data', { name: twin?.name ?? '' }))]
      : serviceView({ ...state, facts: shownFacts(node, position.harmed, old) }, old);
  };
  const looks = node.scripted ? 'scripted' : !node.up ? 'down' : node.server ? state.role : 'client';
  return html(
    'section',
    {
      class: `node ${looks ?? ''}`,
      'aria-label': node.unreachable.length ? say('cut-off', { name, names: node.unreachable.join(' ') }) : name,
      'data-node': name,
    },
    html(
      'h2',
      { 'data-part': 'role' },
      actionButton(
        name,
        { action: 'select', name },
        { class: 'name', title: say('select-help'), 'aria-pressed': String(scene.selected.includes(name)) },
      ),
      html('span', {}, status),
      menuButton(others),
    ),
    html('div', { class: 'content' }, node.scripted ? [] : content()),
    html('div', { class: 'buttons' }, buttons),
  );
}
