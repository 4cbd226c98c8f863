// SPDX-License-Identifier: Apache-2.0
// How all pages draw the state of a server, and the legend that explains it. `theme.css` has the colours.

import { html } from './elements.js';
import { logCell } from './log-cell.js';
import { say } from './messages.js';

/**
 * @typedef {{kind: string, id: string, bucket: number, text: string}} Fact
 * @typedef {{bucket: number, status: string, version: number, from: number, records: number}} Bucket
 * @typedef {{facts?: ?Fact[], buckets?: ?Bucket[], whyNoFacts?: ?string}} Data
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
  const facts = data.facts ?? [];
  const buckets = data.buckets ?? [];
  const boxes = buckets.map((bucket) => bucketBox(bucket, data.facts, other, limit));
  const outside = facts.filter((fact) => !buckets.some(({ bucket }) => bucket === fact.bucket));
  return [...boxes, ...factViews(outside, other, limit)];
}

/**
 * If there are too many facts, those that have changed come first.
 *
 * @param {Fact[]} facts
 * @param {Data} other
 * @param {number} limit
 */
function factViews(facts, other, limit) {
  const changed = facts.filter((fact) => other.facts?.every(({ id, text }) => id !== fact.id || text !== fact.text));
  const ordered = facts.length > limit ? [...new Set([...changed, ...facts])] : facts;
  const views = ordered.map((fact) => {
    const classes = changed.includes(fact) ? `fact ${fact.kind} changed` : `fact ${fact.kind}`;
    return html('div', { class: classes, 'data-part': fact.id }, fact.text);
  });
  const further = views.splice(limit);
  const summary = html('summary', { class: 'fact none' }, say('more-data', { count: further.length }));
  return further.length ? [...views, html('details', {}, summary, further)] : views;
}

/**
 * @param {Bucket} bucket
 * @param {Fact[] | null | undefined} facts of the whole server, if they are known
 * @param {Data} other
 * @param {number} limit
 */
function bucketBox({ bucket, status, version, records }, facts, other, limit) {
  const own = (facts ?? []).filter((fact) => fact.bucket === bucket);
  const heading = html('div', { class: 'lid' }, html('b', {}, say('bucket', { bucket })));
  const asPrimary = own.filter(({ kind }) => kind === 'primary' || kind === 'decision');
  if (asPrimary.length) {
    const names = asPrimary.map(({ id }) => id.split(':').at(-1)).join(', ');
    heading.append(html('b', { class: 'primary' }, say('primary-of', { names })));
  }
  const isChanged = other.buckets?.every((each) => each.bucket !== bucket || each.status !== status);
  heading.append(' ', html('span', { class: isChanged ? 'changed' : '' }, statusName(status)));

  const content = factViews(own, other, limit);
  if (records > own.filter(({ kind }) => kind !== 'session').length) {
    content.unshift(html('div', { class: 'fact' }, say('keys', { count: records })));
  }
  if (!content.length) content.push(html('div', { class: 'fact none' }, say(facts ? 'empty' : 'content-unknown')));
  const title = say('since-version', { version });
  return html('div', { class: `bucket-box ${status}`, 'data-part': `bucket:${bucket}`, title }, heading, content);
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
