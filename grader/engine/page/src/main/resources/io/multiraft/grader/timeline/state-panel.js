// SPDX-License-Identifier: Apache-2.0
// The details of an event: the message by its fields, what the node did, and its state with what has changed.

import { html } from './elements.js';
import { lastEntries, logCell, progressOf } from './log-cell.js';
import { roleName, say } from './messages.js';
import { dataView } from './notation.js';
import { operationText } from './operations.js';
import { originButton, rowsBefore } from './origins.js';
import { Run } from './run.js';
import { variableSection } from './variables.js';

const MAX_LOG_CELLS = 14;
const MAX_FACTS = 8;

const STATE_ORDER = ['role', 'currentTerm', 'votedFor', 'leader', 'log', 'lastIndex', 'commitIndex', 'lastApplied', 'configuration'];

function list(title, lines, className = '') {
  if (!lines?.length) return undefined;
  return html('section', { class: className }, html('h3', {}, title), html('ul', {}, ...lines.map((line) => html('li', {}, line))));
}

/** The last entries of a log as cells, coloured by term. */
function logCells(text, before, server) {
  const all = lastEntries(text, MAX_LOG_CELLS);
  if (!all.length) return html('span', {}, String(text) || say('empty'));
  const old = new Map(lastEntries(before ?? '', MAX_LOG_CELLS).map(({ index, term }) => [index, term]));
  const cells = all.slice(-MAX_LOG_CELLS).map(({ index, term }) =>
    logCell(index, term, [progressOf(index, server), before !== undefined && old.get(index) !== term ? 'changed' : '']),
  );
  return html('div', { class: 'log', title: String(text) }, all.length > MAX_LOG_CELLS || all[0].index > 1 ? '… ' : '', ...cells);
}

function stateTable(run, index) {
  const after = run.stateAfter(index);
  const before = run.stateBefore(index);
  const hasBefore = Object.keys(before).length > 0;
  const origins = rowsBefore(run.events, run.events[index].lane, index + 1, 'state');
  const rows = STATE_ORDER.filter((name) => name in after).flatMap((name) => {
    const value = after[name];
    const isChanged = hasBefore && before[name] !== value;
    const words = (each) => (each === null || each === undefined ? say('unknown') : name === 'role' ? roleName(each) : String(each));
    const text = words(value);
    const content =
      name === 'log' && value !== null
        ? logCells(value, isChanged ? before.log : undefined, after)
        : isChanged
          ? [html('del', {}, words(before[name])), ' → ', html('ins', {}, text)]
          : text;
    const label = originButton(name, run.actorOf(index), origins.get(name), [name]);
    return [html('tr', { class: isChanged ? 'changed' : '' }, html('th', {}, label), html('td', {}, ...[content].flat()))];
  });
  return rows.length ? html('table', { class: 'state' }, html('tbody', {}, ...rows)) : html('p', {}, say('unknown'));
}

/** The state above Raft, which is what labs 2 to 4 are about. The key or bucket in question comes first, and then the sessions. */
function dataSection(run, index, subject) {
  const first = (items, isFirst) => items && [...items.filter(isFirst), ...items.filter((item) => !isFirst(item))];
  const { facts, buckets, whyNoFacts } = run.stateAfter(index);
  const ordered = first(first(facts, ({ kind }) => (kind === 'session') === (subject?.key !== undefined)), ({ id }) => id === `value:${subject?.key}`);
  const data = { facts: ordered, buckets: first(buckets, ({ bucket }) => bucket === subject?.bucket) };
  const isDown = run.isDown(run.events[index].lane, index);
  const content = [...dataView(data, run.stateBefore(index), MAX_FACTS), ...(whyNoFacts ? [html('p', { class: 'when' }, whyNoFacts)] : [])];
  return content.length ? html('section', { class: 'data' }, html('h3', {}, say(isDown ? 'data-before-crash' : 'data', { node: run.actorOf(index) })), content) : undefined;
}

function stateSection(run, index) {
  const { lane } = run.events[index];
  const state = run.stateAfter(index);
  if (run.lanes[lane]?.role !== 'server' && !STATE_ORDER.some((name) => name in state)) return undefined;
  return html('section', {}, html('h3', {}, say(run.isDown(lane, index) ? 'state-before-crash' : 'state')), stateTable(run, index));
}

function messageSection(message) {
  const fields = Object.entries(message.fields ?? {});
  return html(
    'section',
    {},
    html('h3', {}, say('receives', { message: Run.kindOf(message) })),
    html('table', {}, html('tbody', {}, ...fields.map(([name, value]) => html('tr', {}, html('th', {}, name), html('td', {}, value))))),
  );
}

function sentMessages(run, index, select) {
  const sent = run.sentIn.get(index) ?? [];
  if (!sent.length) return undefined;
  const lines = sent.map((number) => {
    const message = run.messages[number];
    const delay = message.sent - run.events[index].time;
    const fate = message.handlingEvents?.length
      ? message.handlingEvents.map((event, copy) =>
          html('button', { class: 'plain link', onclick: () => select(event) }, copy ? say('handled-again') : say('handled-at', { time: run.timeText(run.events[event].time) })),
        )
      : [html('em', {}, ' ', message.lost ? say('not-handled', { reason: message.lost }) : say('at-end'))];
    return html('li', {}, say(delay > 1000 ? 'message-after-sync' : 'message-to', { message: Run.kindOf(message), receiver: run.nameOf(message.to), millis: (delay / 1000).toFixed(0) }), ...fate, html('div', { class: 'content' }, message.label ?? message.text));
  });
  return html('section', {}, html('h3', {}, say('sent')), html('ul', {}, ...lines));
}

function operationSection(run, index) {
  const operation = run.operationAt(index);
  if (!operation || (operation.to === index && run.events[index].marks)) return undefined; // a mark says the same
  const end = operation.to > index ? html('p', { class: 'when' }, say('returns-at', { time: run.timeText(run.events[operation.to].time) })) : undefined;
  return html('section', {}, html('h3', {}, say('operation')), html('p', {}, operationText(operation)), end);
}

/**
 * Shows an event. `select(event)` is called for links to other events.
 * @param extras the `tables` that compare several nodes, the `subject` that the reader follows or the failure names, and a `note`
 */
export function showEvent(panel, run, index, select, { tables, subject, note }) {
  const event = run.events[index];
  const message = run.messages[event.message];
  // a client that the test plays has no fields, but those of the server that has replied explain the reply
  const owner = run.lanes[event.lane]?.role === 'test' ? (message?.event ?? index) : index;
  const isUnrecorded = event.kind !== 'start' && run.unrecorded.some(({ from, to }) => from <= index && index < to);
  const link = (text, target) =>
    html('button', { disabled: target === undefined ? '' : undefined, onclick: () => select(target) }, text);
  const node = { node: run.actorOf(index) };
  const summary = [
    note && html('p', { class: 'note' }, note),
    html('h2', {}, say('event-of', { actor: run.actorOf(index), words: message ? say('message-from', { message: message.label ?? Run.kindOf(message), sender: run.nameOf(message.from) }) : run.trigger(index) || run.outcome(index) })),
    html('p', { class: 'when' }, say('when', { time: run.timeText(event.time), event: event.number })),
    html('p', { class: 'steps' }, link(say('cause'), event.cause), event.lane === undefined ? [] : [link(say('before', node), run.neighbour(index, -1)), link(say('next', node), run.neighbour(index, 1))]),
    list(say('marks'), (event.marks ?? []).map((mark) => mark.text), 'marks'),
    isUnrecorded ? html('p', { class: 'note' }, run.omission) : undefined,
    list('System.out', event.prints, 'prints'),
    operationSection(run, index),
    dataSection(run, owner, subject),
    message?.fields ? messageSection(message) : undefined,
    sentMessages(run, index, select),
    list(say('never-sent'), event.discarded, 'discarded'),
  ];
  const state = [
    stateSection(run, index),
    isUnrecorded ? undefined : variableSection(run, owner, run.actorOf(owner)),
    list(say('applies'), event.applied),
    run.lanes[event.lane]?.role === 'server' && (event.kind === 'message' || event.kind === 'timer')
      ? (list(say('writes'), event.writes) ?? html('section', {}, html('h3', {}, say('writes')), html('p', {}, say('nothing'))))
      : list(say('writes'), event.writes),
    list('context.trace', event.traces),
    event.kind === 'start' && event.cause !== undefined && run.lanes[event.lane].role === 'server' ? (list(say('disk'), event.disk) ?? html('p', {}, say('empty-disk'))) : undefined,
  ];
  panel.replaceChildren(html('div', { class: 'summary' }, summary), html('div', { class: 'tables' }, tables), html('div', { class: 'node-state' }, state));
}
