// SPDX-License-Identifier: Apache-2.0
// A wrong result of a client, together with the commands that it is compared with.

import { html } from './elements.js';
import { earlierRows } from './evidence.js';
import { say } from './messages.js';

/**
 * @typedef {object} Operation
 * @property {number} lane
 * @property {string} text
 * @property {string} [result]
 * @property {number} from
 * @property {number} [to]
 * @property {number} [order]
 * @property {string} [stateAfter]
 * @property {string} [problem]
 * @property {string} [key]
 * @property {boolean} [writes]
 */

/** Earlier commands of a table are folded. */
const SHOWN_COMMANDS = 4;
/** A shared beginning with more characters is left out, but never these last characters of a value. */
const LONG_VALUE = 6;
const SHOWN_END_OF_VALUE = 8;

/** @param {Operation} operation */
export function operationText({ text, result, to }) {
  if (result) return `${text} → ${result}`;
  return to === undefined ? `${text} (${say('no-result')})` : text;
}

/**
 * A value without the beginning that it shares with the one before it, because an append changes only its end.
 *
 * @param {string} value
 * @param {string} previous
 */
function changedPart(value, previous) {
  let equal = 0;
  while (equal < value.length && value[equal] === previous[equal]) equal++;
  // values that are shortened have a gap in the middle, after which they may differ only in where the gap ends
  const shared = Math.max(equal, value.startsWith(previous.slice(0, LONG_VALUE)) ? value.lastIndexOf('…') : 0);
  const start = Math.min(shared, value.lastIndexOf('"') - SHOWN_END_OF_VALUE);
  return start > LONG_VALUE ? `"…${value.slice(start).replace(/^…/, '')}` : value;
}

/**
 * The wrong result below the longest order that the checker has found, or else below the writes to its key that had
 * begun before it returned, or else below the transactions that it contradicts. Undefined if there is no wrong result,
 * or nothing to compare it with.
 *
 * @param {import('./run.js').Run} run
 * @param {number} index the selected event
 * @param {(index: number) => void} select
 */
export function wrongResultSection(run, index, select) {
  /** @type {Operation | undefined} */
  const wrong = run.wrongOperation;
  if (!wrong) return undefined;
  /** @type {Operation[]} */
  const all = run.operations;
  const order = all.filter((each) => each.order).sort((a, b) => Number(a.order) - Number(b.order));
  const writes = all.filter(
    (each) => each !== wrong && each.writes && each.key === wrong.key && each.from < (wrong.to ?? Infinity),
  );
  const cycle = all.filter((each) => each !== wrong && each.problem);
  const earlier = order.length ? order : wrong.key === undefined ? cycle : writes;
  if (!earlier.length && wrong.key === undefined) return undefined;
  const title = order.length ? 'longest-order' : wrong.key === undefined ? 'contradiction' : 'writes-before';
  const timeOf = (/** @type {number | undefined} */ event) =>
    event === undefined ? '' : run.timeText(run.events[event].time, 4);
  const hasTimes = run.events[wrong.to ?? wrong.from].time > 0; // in some tests, no time passes
  const valueAfter = (/** @type {Operation} */ each) =>
    changedPart(each.stateAfter ?? '', order[order.indexOf(each) - 1]?.stateAfter ?? '');
  const row = (/** @type {Operation} */ each) =>
    html(
      'tr',
      {
        class: [
          each.problem ? 'problem' : each === run.operationAt(index) ? 'changed' : '',
          run.keyEvents.includes(each.to ?? each.from) ? 'marked' : '',
        ].join(' '),
        onclick: () => select(each.to ?? each.from),
      },
      html('td', {}, each.problem ? '✗' : String(each.order ?? '')),
      html('td', {}, run.nameOf(each.lane)),
      html('td', {}, html('button', { class: 'plain' }, operationText(each))),
      order.length
        ? html(
            'td',
            { class: 'afterwards', title: each.problem ?? each.stateAfter },
            each.problem ? say('column-impossible') : valueAfter(each),
          )
        : html('td', { class: 'times' }, hasTimes ? `${timeOf(each.from)} – ${timeOf(each.to)}` : ''),
    );
  const rows = [...earlier, wrong].map(row);
  const last = order.length ? say('column-afterwards') : hasTimes ? say('seconds') : '';
  const heads = ['', say('lane-client'), say('column-command'), last].map((name) => html('th', {}, name));
  return html(
    'section',
    { class: 'evidence commands' },
    html('h3', {}, say(title, { key: wrong.key ?? '' })),
    html(
      'table',
      { class: 'order' },
      html('thead', {}, html('tr', {}, heads)),
      earlierRows(rows, SHOWN_COMMANDS, 'earlier-commands'),
    ),
    run.omission ? html('p', {}, say('commands-omitted')) : undefined,
  );
}
