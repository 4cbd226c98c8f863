// SPDX-License-Identifier: Apache-2.0
// How all pages draw the state of a server, and the legend that explains it. `theme.css` has the colours.

import { html } from './elements.js';
import { logCell } from './log-cell.js';
import { say } from './messages.js';

/**
 * @typedef {{kind: string, id: string, bucket: number, text: string}} Fact
 * @typedef {{bucket: number, status: string, version: number, from: number, records: number}} Bucket
 * @typedef {{facts?: ?Fact[], buckets?: ?Bucket[]}} Data
 */

const BUCKET_STATUSES = ['serving', 'pulling', 'frozen'];

/** @param {string} status */
export function statusName(status) {
  return BUCKET_STATUSES.includes(status) ? say(`legend-${status}`) : status;
}

/**
 * The values, sessions, configurations, locks and records of a server, within their buckets if it has any.
 *
 * @param {Data} data
 * @param {Data} other what differs from this state is marked
 * @param {number} [limit] of the facts in each bucket
 * @returns {HTMLElement[]}
 */
export function dataView(data, other, limit = Infinity) {
  const [facts, buckets] = [data.facts ?? [], data.buckets ?? []];
  const isNew = (/** @type {Fact} */ fact) =>
    Boolean(other.facts?.every(({ id, text }) => id !== fact.id || text !== fact.text));
  const list = (/** @type {Fact[]} */ all) => [
    ...(all.length > limit ? [...all].sort((a, b) => Number(isNew(b)) - Number(isNew(a))) : all)
      .slice(0, limit)
      .map((fact) =>
        html('div', { class: `fact ${fact.kind}${isNew(fact) ? ' changed' : ''}`, 'data-part': fact.id }, fact.text),
      ),
    ...(all.length > limit ? [html('div', { class: 'fact', title: all.map(({ text }) => text).join('\n') }, '…')] : []),
  ];
  const boxes = buckets.map(({ bucket, status, version, records }) => {
    const own = facts.filter((fact) => fact.bucket === bucket);
    const isChanged = other.buckets?.every((each) => each.bucket !== bucket || each.status !== status);
    const decided = own
      .filter(({ kind }) => ['primary', 'decision'].includes(kind))
      .map(({ id }) => id.split(':').at(-1));
    const primary = decided.length
      ? html('b', { class: 'primary' }, say('primary-of', { names: decided.join(', ') }))
      : undefined;
    return html(
      'div',
      { class: `bucket-box ${status}`, 'data-part': `bucket:${bucket}`, title: say('since-version', { version }) },
      html(
        'div',
        { class: 'lid' },
        html('b', {}, say('bucket', { bucket })),
        primary,
        ' ',
        html('span', { class: isChanged ? 'changed' : '' }, statusName(status)),
      ),
      records && own.every(({ kind }) => kind === 'session')
        ? html('div', { class: 'fact' }, say('keys', { count: records }))
        : undefined,
      records || own.length ? list(own) : html('div', { class: 'fact none' }, say('empty')),
    );
  });
  return [...boxes, ...list(facts.filter((fact) => !buckets.some(({ bucket }) => bucket === fact.bucket)))];
}

/** @param {string} name */
const swatch = (name) => html('span', {}, html('i', { class: name }), say(`legend-${name}`));

/** @type {Record<string, () => HTMLElement[]>} */
const LEGEND = {
  roles: () => ['follower', 'candidate', 'leader', 'crash', 'cut-off'].map(swatch),
  outages: () => ['crash', 'cut-off'].map(swatch),
  log: () => [
    html('span', {}, say('legend-entry')),
    ...['appended', 'committed', 'applied'].map((progress) =>
      html('span', {}, logCell(7, '2', [progress]), say(`legend-${progress}`)),
    ),
  ],
  sessions: () => [html('span', {}, say('legend-session'))],
  versions: () => [html('span', {}, say('legend-version'))],
  buckets: () => [html('span', {}, say('legend-bucket')), ...BUCKET_STATUSES.map(swatch)],
  transactions: () =>
    ['lock', 'record', 'decision'].map((kind) => html('span', { class: `fact ${kind}` }, say(`legend-${kind}`))),
  faults: () => ['pause', 'disk', 'clock', 'cut', 'noise'].map(swatch),
  changes: () => [html('span', { class: 'changed' }, say('legend-changed'))],
  removals: () => [html('span', { class: 'fact gone' }, say('legend-removed'))],
};

/** @param {string[]} parts the keys of `LEGEND` that a page shows */
export function legend(parts) {
  return parts.flatMap((name) => LEGEND[name]());
}
