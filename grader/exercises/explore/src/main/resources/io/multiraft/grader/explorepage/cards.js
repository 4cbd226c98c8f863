// SPDX-License-Identifier: Apache-2.0
// Draws a server or a client. The Java record `Position` explains the data.

import { actionButton } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { lastEntries, logCell, progressOf } from '../timeline/log-cell.js';
import { roleName, say } from '../timeline/messages.js';
import { dataView } from '../timeline/notation.js';
import { commandsOf, lineButton, menuButton, timersOf } from './controls.js';
import { isInShardedSystem } from './links.js';

/**
 * @typedef {{
 *   role?: string,
 *   currentTerm?: number,
 *   votedFor?: string,
 *   commitIndex?: number,
 *   lastApplied?: number,
 *   log?: string,
 *   configuration?: number,
 * } & import('../timeline/notation.js').Data} State
 * @typedef {{
 *   name: string,
 *   group: string,
 *   server: boolean,
 *   scripted: boolean,
 *   up: boolean,
 *   waiting: boolean,
 *   commands: string[],
 *   unreachable: string[],
 *   firstRole: ?string,
 *   state: State,
 *   fields: Record<string, string>,
 *   timers: {name: string, millis: number}[],
 *   history: string[],
 * }} SimNode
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
  const parts = dataView(state, other, MAX_FACTS);
  if (!parts.length && state.facts) {
    parts.push(html('p', { class: 'faint' }, say(state.buckets ? 'no-buckets' : 'no-data')));
  }
  if (state.whyNoFacts) parts.push(html('p', { class: 'faint' }, state.whyNoFacts));
  if (state.configuration !== undefined) {
    parts.unshift(html('p', { class: 'faint' }, say('configuration', { version: state.configuration })));
  }
  const lastIndex = lastEntries(state.log ?? '', 1).at(-1)?.index ?? 0;
  const count = lastIndex - (state.lastApplied ?? 0);
  if (count > 0) parts.push(html('p', { class: 'waiting' }, say('not-applied', { count })));
  return parts;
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
  if (!facts) return undefined;
  if (group === 'cfg') return facts.filter(({ kind }) => kind !== 'session');
  const candidates = role === 'leader' ? missingValues(harmed) : [];
  for (const fact of other.facts ?? []) {
    if (fact.kind !== 'version') candidates.push({ ...fact, kind: 'gone' });
  }
  const shown = [...facts];
  for (const fact of candidates) {
    const hasBucket = !buckets || buckets.some(({ bucket }) => bucket === fact.bucket);
    if (hasBucket && !shown.some(({ id }) => id === fact.id)) shown.push(fact);
  }
  return shown;
}

/**
 * For each key of a harm, a fact which says that it is missing.
 *
 * @param {string[]} harmed the Java method `Findings.part` explains these ids
 */
function missingValues(harmed) {
  const facts = [];
  for (const id of harmed) {
    const match = /^leaders key:(\d+):(.*)/.exec(id);
    if (!match) continue;
    const [, bucket, key] = match;
    facts.push({ kind: 'value', id: `value:${key}`, bucket: Number(bucket), text: say('missing', { key }) });
  }
  return facts;
}

/**
 * The buttons of a card, and the other actions for its menu.
 *
 * @param {SimNode} node
 * @param {Scene} scene
 * @param {boolean} isCompact
 */
function controlsOf(node, scene, isCompact) {
  if (node.scripted) return { buttons: [], others: [] };
  const { name, up, server, state } = node;
  const { offers, view } = scene;
  const allTimers = timersOf(node, scene);
  const timers = isCompact ? [] : allTimers.filter(({ isRare }) => !isRare).slice(0, MAX_BUTTONS);
  const commands = commandsOf(node, scene);
  const typed = commands.length ? [{ label: say('other-command'), line: commands[0].line, action: 'type' }] : [];
  const restart = { label: say(up ? 'crash-and-restart' : 'restart'), line: `restart ${name}` };

  const buttons = timers.map((timer) => lineButton(timer, { class: 'timer' }));
  if (!server || state.role === 'leader') {
    if (commands.length > MAX_BUTTONS) buttons.push(menuButton([...commands, ...typed], say('send')));
    else buttons.push(...commands.map((command) => lineButton(command, { class: 'command' })));
  }
  if (!up && server && !view.position.end && !view.task?.correct) buttons.push(lineButton(restart));

  const others = [];
  if (server && up && offers('crash')) others.push({ label: say('crash'), line: `crash ${name}` }, restart);
  if (offers('partition')) others.push({ label: say('partition', { names: name }), line: `partition ${name}` });
  if (offers('all')) others.push(...allTimers.filter((timer) => !timers.includes(timer)), ...typed);
  return { buttons, others };
}

/**
 * In a sharded system, not all servers have room for their data. A follower usually has that of its leader.
 *
 * @param {SimNode} node
 * @param {SimNode[]} members of its group
 * @returns {SimNode | undefined} another server whose card shows the same data
 */
function serverWithSameData(node, members) {
  if (!isInShardedSystem(node)) return undefined;
  const dataOf = (/** @type {SimNode} */ { state }) =>
    JSON.stringify([state.configuration, state.facts, state.buckets]);
  const leaders = members.filter(({ up, state }) => up && state.role === 'leader');
  const first = [...leaders, ...members].find((member) => dataOf(member) === dataOf(node));
  return first === node ? undefined : first;
}

/**
 * The class of a node's card, and the words beside its name.
 *
 * @param {SimNode} node
 * @param {boolean} isOnlyServer of a service, so that it is the leader as a matter of course
 */
function statusOf({ scripted, up, server, state: { role, currentTerm = 0 } }, isOnlyServer) {
  if (scripted) return { className: 'scripted', words: say('lane-test') };
  if (!up) return { className: 'down', words: say('legend-crash') };
  if (!server) return { className: 'client', words: say('lane-client') };
  if (!role || (isOnlyServer && role === 'leader')) return { className: role ?? '', words: '' };
  return { className: role, words: say('role-and-term', { role: roleName(role), term: currentTerm }) };
}

/**
 * The vote, the log and the applied commands of a server of lab 1.
 *
 * @param {SimNode} node
 * @param {Position} position
 * @param {State} other
 * @param {boolean} marksLog whether the log is compared with that of `other`
 */
function raftView({ state, history }, position, other, marksLog) {
  // only messages reveal a vote, and a candidate or a leader may have one without having sent any
  const unknown = state.role === 'follower' ? 'no-vote-seen' : 'vote-unknown';
  const vote = state.votedFor ? say('vote', { name: state.votedFor }) : say(unknown);
  const commands = (state.lastApplied ?? 0) > history.length ? ['…', ...history] : history;
  return [
    html('p', { class: other.votedFor === state.votedFor ? 'faint' : 'changed' }, vote),
    logView(state, position.entries, marksLog ? other : state),
    html('p', { 'data-part': 'result' }, history.length ? say('applied', { commands: commands.join(', ') }) : ''),
  ];
}

/**
 * @param {SimNode} node
 * @param {Position} position
 * @param {State} other
 * @param {Scene} scene
 * @param {SimNode | undefined} sameData
 */
function contentOf(node, position, other, { view }, sameData) {
  if (node.scripted) return [];
  if (!node.server) {
    const last = node.history.length - 1;
    return node.history.map((line, index) =>
      html('p', { class: 'call', 'data-part': index === last && 'result' }, line),
    );
  }
  if (view.system === 'raft') return raftView(node, position, other, Boolean(view.task?.correct));
  if (sameData) {
    return [
      html('p', { class: 'faint' }, say(node.state.facts ? 'same-data' : 'same-status', { name: sameData.name })),
    ];
  }
  return serviceView({ ...node.state, facts: shownFacts(node, position.harmed, other) }, other);
}

/**
 * @param {SimNode} node
 * @param {Position} position
 * @param {Position | undefined} other what differs from this position is marked
 * @param {Scene} scene
 * @returns {HTMLElement}
 */
export function card(node, position, other, scene) {
  const { name, unreachable } = node;
  const otherState = other?.nodes.find((each) => each.name === name)?.state ?? node.state;
  const members = position.nodes.filter(({ group, scripted }) => group === node.group && !scripted);
  const sameData = serverWithSameData(node, members);
  const status = statusOf(node, members.length === 1 && scene.view.system !== 'raft');
  const { buttons, others } = controlsOf(node, scene, Boolean(sameData));
  const label = unreachable.length ? say('cut-off', { name, names: unreachable.join(' ') }) : name;
  const select = actionButton(
    name,
    { action: 'select', name },
    { class: 'name', title: say('select-help'), 'aria-pressed': String(scene.selected.includes(name)) },
  );
  return html(
    'section',
    { class: `node ${status.className}`, 'aria-label': label, 'data-node': name },
    html('h2', { 'data-part': 'role' }, select, html('span', {}, status.words), menuButton(others)),
    html('div', { class: 'content' }, contentOf(node, position, otherState, scene, sameData)),
    html('div', { class: 'buttons' }, buttons),
  );
}
