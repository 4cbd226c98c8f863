// SPDX-License-Identifier: Apache-2.0
// The values that a finding is about: logs side by side, and owners of buckets.

import { html } from './elements.js';
import { say } from './messages.js';
import { legend } from './notation.js';
import { parseLog, progressOf } from './log-cell.js';

/** @typedef {{name: string, type: string, value: string | number}} Argument */
/** @typedef {{name: string, words: string}} Value */
/**
 * @typedef {{
 *   failed: boolean,
 *   property?: string,
 *   meaning?: string,
 *   facts?: string,
 *   title: string,
 *   story?: string[],
 *   evidence?: {arguments: Argument[], values: Value[], rules: string[]},
 * }} Heading
 */
/** @typedef {{from: number, to: number, term: string}} Segment */
/** @typedef {{index: number, term: string, command: string}} Entry */
/** @typedef {{lane: number, segments: Segment[], commitIndex: number, lastApplied?: number}} Log */
/** @typedef {{event: number, bucket: number, gid: number, status: string, version: number, words: string}} BucketChange */
/**
 * @typedef {object} RunData
 * @property {{name: string, role: string, group?: string}[]} lanes
 * @property {{lane?: number, state?: {entries?: Entry[]}, marks?: {buckets?: number[]}[]}[]} events
 * @property {number[]} keyEvents
 * @property {{bucket?: number}} [story]
 * @property {number[][]} eventsOfLane
 * @property {BucketChange[]} bucketChanges
 * @property {{event: number, version: number, bucket: number, gid: number}[]} owners
 * @property {() => number[]} orderedLanes
 * @property {(lane: number, index: number) => boolean} isDown
 * @property {(lane: number, index: number) => {
 *   log?: string | null,
 *   commitIndex?: number,
 *   lastApplied?: number,
 *   lastIndex?: number,
 *   entries?: Entry[],
 * }} stateOf
 */

const PROPERTIES_OF_LOGS = ['LOG_MATCHING', 'LEADER_COMPLETENESS', 'STATE_MACHINE_SAFETY'];
const COMPARED_ENTRIES = 10;
const MAX_BUCKET_TABLES = 2;
const SHOWN_VERSIONS = 3;

/**
 * The values of the finding's arguments of one type.
 *
 * @param {Heading} heading
 * @param {string} type
 */
export function valuesOfType(heading, type) {
  return [
    ...new Set((heading.evidence?.arguments ?? []).filter((each) => each.type === type).map((each) => each.value)),
  ];
}

/** @type {Set<string>} the `words` of the folds that the reader has opened. The tables are drawn anew for each event. */
const openedFolds = new Set();

/**
 * One row in place of several, which says how many they are. A click shows them.
 *
 * @param {HTMLElement[]} rows
 * @param {string} words the key of a message with the parameter `count`
 */
function foldedRows(rows, words) {
  if (rows.length <= 1 || openedFolds.has(words)) return rows;
  const button = html('button', { class: 'plain' }, say(words, { count: rows.length }));
  const fold = html('tr', { class: 'earlier' }, html('td', { colspan: rows[0].childElementCount }, button));
  fold.addEventListener('click', () => {
    openedFolds.add(words);
    fold.replaceWith(...rows);
  });
  return [fold];
}

/**
 * The rows of a table, of which all but the last `count` and the marked ones are folded.
 *
 * @param {HTMLElement[]} rows
 * @param {number} count
 * @param {string} words
 */
export function earlierRows(rows, count, words) {
  const shown = [];
  let folded = [];
  for (const row of rows.slice(0, -count)) {
    if (row.classList.contains('marked')) {
      shown.push(...foldedRows(folded, words), row);
      folded = [];
    } else {
      folded.push(row);
    }
  }
  return [...shown, ...foldedRows(folded, words), ...rows.slice(-count)];
}

/**
 * The logs after an event, of the group of the server that the finding names, or else of the event's own group.
 *
 * @param {RunData} run
 * @param {Heading} heading
 * @param {number} index
 * @returns {Log[]}
 */
function logsAfter(run, heading, index) {
  const servers = valuesOfType(heading, 'server');
  const group = (run.lanes.find((lane) => servers.includes(lane.name)) ?? run.lanes[run.events[index].lane ?? 0])
    ?.group;
  return run.orderedLanes().flatMap((lane) => {
    const { log, commitIndex = 0, lastApplied } = run.lanes[lane].group === group ? run.stateOf(lane, index) : {};
    return typeof log === 'string' ? [{ lane, segments: parseLog(log), commitIndex, lastApplied }] : [];
  });
}

/**
 * @param {Log} log
 * @param {number} index
 * @returns {string | undefined} the term of the entry; `?` if it is unknown, undefined if there is no such entry
 */
function termAt(log, index) {
  return log.segments.find(({ from, to }) => from <= index && index <= to)?.term;
}

/** @param {Log} log */
function lastIndex(log) {
  return log.segments.at(-1)?.to ?? log.commitIndex;
}

/**
 * The servers' logs below each other, as in Figure 7 of the Raft paper; undefined if the finding is not about logs.
 *
 * @param {RunData} run
 * @param {Heading} heading
 * @param {number} index the selected event
 */
export function logComparison(run, heading, index) {
  const named = valuesOfType(heading, 'index')
    .map(Number)
    .filter((each) => each > 0);
  const logs =
    named.length || PROPERTIES_OF_LOGS.includes(heading.property ?? '') ? logsAfter(run, heading, index) : [];
  const segments = logs.flatMap((log) => log.segments);
  if (!segments.length) return undefined;
  const differs = (/** @type {number} */ at) =>
    new Set(logs.map((log) => termAt(log, at) ?? '?').filter((term) => term !== '?')).size > 1;
  const firstDifference = Math.min(...segments.map(({ from }) => from).filter(differs));
  // equal logs say nothing about a bucket
  if (firstDifference === Infinity && valuesOfType(heading, 'bucket').length) return undefined;
  const end = Math.max(...segments.map(({ to }) => to));
  const focus = Math.min(named[0] ?? firstDifference, end);
  const first = Math.max(1, Math.min(focus - COMPARED_ENTRIES / 2, end - COMPARED_ENTRIES + 1));
  const indices = Array.from({ length: Math.min(COMPARED_ENTRIES, end - first + 1) }, (none, offset) => first + offset);
  const isScripted = (/** @type {Log} */ log) => run.lanes[log.lane].role === 'test';
  const isDown = (/** @type {Log} */ log) => run.isDown(log.lane, index);
  const cell = (/** @type {Log} */ log, /** @type {number} */ at) => {
    const term = termAt(log, at);
    if (term === undefined)
      return html('td', {
        class:
          !isScripted(log) && at > lastIndex(log) && logs.some((other) => at <= other.commitIndex) ? 'missing' : '',
      });
    const classes = [
      'entry',
      term === '?' ? 'unknown' : differs(at) ? 'differs' : '',
      isScripted(log) ? '' : progressOf(at, log),
    ];
    return html('td', { class: classes.join(' '), style: `--term:${Number(term) % 8 || 0}` }, term);
  };
  const head = html(
    'tr',
    {},
    html('th', {}, say('index')),
    ...indices.map((at) => html('th', { class: named.includes(at) ? 'named' : '' }, String(at))),
    html('th', {}, say('last-index')),
  );
  const shown = logs.filter((log) => !isScripted(log) || indices.some((at) => termAt(log, at)));
  const rows = shown.map((log) =>
    html(
      'tr',
      {},
      html('th', {}, run.lanes[log.lane].name + (isScripted(log) ? '*' : isDown(log) ? '†' : '')),
      ...indices.map((at) => cell(log, at)),
      html('th', {}, isScripted(log) ? '' : String(lastIndex(log))),
    ),
  );
  return html(
    'section',
    { class: 'evidence logs' },
    html('h3', {}, say('logs')),
    html('table', {}, head, ...rows),
    html('p', { class: 'legend' }, legend(['log']).slice(1)),
    html('p', {}, say('logs-legend')),
    shown.some(isScripted) ? html('p', {}, say('scripted-logs')) : undefined,
    logs.some(isDown) ? html('p', {}, say('crashed-logs')) : undefined,
  );
}

/**
 * The bucket of the story; else those that the finding names, or else those of the latest marked event that changes any.
 *
 * @param {RunData} run
 * @param {Heading} heading
 */
export function bucketsOfFinding(run, heading) {
  if (run.story?.bucket !== undefined) return [run.story.bucket];
  const named = valuesOfType(heading, 'bucket').map(Number);
  const changed = run.keyEvents.map((index) => (run.events[index].marks ?? []).flatMap((mark) => mark.buckets ?? []));
  return named.length ? named : (changed.filter((buckets) => buckets.length).at(-1) ?? []);
}

/**
 * The owner of a bucket in each configuration that exists after an event, and its statuses in each group up to then.
 * Versions that change nothing share the row of the one before them.
 *
 * @param {RunData} run
 * @param {number} bucket
 * @param {number} index
 * @param {number[]} named the versions that the finding names
 */
function ownerTable(run, bucket, index, named) {
  const isKnown = (/** @type {{bucket: number, event: number}} */ fact) =>
    fact.bucket === bucket && fact.event <= index;
  const changes = run.bucketChanges.filter(isKnown);
  const owners = new Map(run.owners.filter(isKnown).map(({ version, gid }) => [version, gid]));
  const ascending = (/** @type {number[]} */ numbers) => [...new Set(numbers)].sort((a, b) => a - b);
  const groups = ascending(changes.map(({ gid }) => gid));
  const changing = new Set(changes.map(({ version }) => version));
  /** @type {{first: number, last: number}[]} */
  const ranges = [];
  for (const version of ascending([...changing, ...owners.keys()]).filter((each) => each > 0 || changing.has(each))) {
    const previous = ranges.at(-1);
    const isNew = changing.has(version) || named.includes(version) || owners.get(version) !== owners.get(version - 1);
    if (previous && !isNew) previous.last = version;
    else ranges.push({ first: version, last: version });
  }
  const rows = ranges.map(({ first, last }) => {
    const owner = owners.get(first);
    const chipsOf = (/** @type {number} */ gid) =>
      changes
        .filter((change) => change.version === first && change.gid === gid)
        .map(({ status }) => html('span', { class: `chip ${status}` }, status.toUpperCase()));
    return html(
      'tr',
      {},
      html('th', { class: named.includes(first) ? 'named' : '' }, first === last ? `${first}` : `${first}–${last}`),
      html('td', {}, owner === undefined ? '?' : owner === 0 ? say('no-owner') : String(owner)),
      ...groups.map((gid) => html('td', {}, chipsOf(gid))),
    );
  });
  const head = [say('version'), say('owner'), ...groups.map((gid) => say('group', { gid }))];
  // the groups may lag far behind the config servers: their statuses matter most, and then the next version
  const reached = ranges.filter(({ first }) => first <= Math.max(0, ...changing)).length;
  const shown = [
    ...earlierRows(rows.slice(0, reached), SHOWN_VERSIONS, 'earlier-rows'),
    ...rows.slice(reached, reached + 1),
    ...foldedRows(rows.slice(reached + 1), 'later-rows'),
  ];
  const headRow = html('tr', {}, ...head.map((name) => html('th', {}, name)));
  return rows.length ? [html('h3', {}, say('owners', { bucket })), html('table', {}, headRow, shown)] : [];
}

/**
 * A table of owners and statuses for the bucket that the reader follows, or else for those of the finding.
 *
 * @param {RunData} run
 * @param {Heading} heading
 * @param {number} index the selected event
 * @param {number} [followed]
 */
export function bucketOwners(run, heading, index, followed) {
  const named = valuesOfType(heading, 'version').map(Number);
  const buckets = followed === undefined ? bucketsOfFinding(run, heading).slice(0, MAX_BUCKET_TABLES) : [followed];
  const tables = buckets.flatMap((bucket) => ownerTable(run, bucket, index, named));
  return tables.length ? html('section', { class: 'evidence owners' }, ...tables) : undefined;
}

/**
 * The logs that the test plays below the code under test, with their commands; undefined if it plays none.
 *
 * @param {RunData} run
 * @param {Heading} heading
 * @param {number} index the selected event
 */
export function scriptedLogs(run, heading, index) {
  const named = valuesOfType(heading, 'index').map(Number);
  const states = run.orderedLanes().flatMap((lane) => {
    const state = run.stateOf(lane, index);
    const { entries = [], lastIndex: end = 0 } = state;
    const earlier = run.eventsOfLane[lane]
      .filter((event) => event < index)
      .flatMap((event) => run.events[event].state?.entries ?? []);
    const replaced = earlier.filter(
      (old) => old.index > end || entries.some((entry) => entry.index === old.index && entry.term !== old.term),
    );
    return entries.length ? [{ name: run.lanes[lane].name, entries, replaced, state }] : [];
  });
  if (!states.length) return undefined;
  const keyOf = (/** @type {Entry} */ entry) => `${entry.index}@${entry.term}`;
  const entries = [
    ...new Map(
      states.flatMap((state) => [...state.replaced, ...state.entries]).map((entry) => [keyOf(entry), entry]),
    ).values(),
  ].sort((a, b) => a.index - b.index);
  const [first, last] = [entries[0].index, entries[entries.length - 1].index];
  const end = Math.max(...states.map(({ state }) => state.lastIndex ?? 0));
  const rows = entries.map((entry) => {
    const cells = states.map(({ entries: own, replaced, state }) => {
      if (replaced.some((each) => keyOf(each) === keyOf(entry)))
        return html('td', { class: 'named' }, `${entry.term}✗`);
      const has = entry.index < own[0].index || own.some((each) => keyOf(each) === keyOf(entry));
      return html(
        'td',
        {},
        has
          ? html(
              'div',
              { class: `entry ${progressOf(entry.index, state)}`, style: `--term:${Number(entry.term) % 8}` },
              entry.term,
            )
          : '',
      );
    });
    return html(
      'tr',
      {},
      html('th', { class: named.includes(entry.index) ? 'named' : '' }, String(entry.index)),
      html('td', { class: 'command', title: entry.command }, html('div', {}, entry.command)),
      ...cells,
    );
  });
  const head = html(
    'tr',
    {},
    ...[say('index'), '', ...states.map(({ name }) => name)].map((name) => html('th', {}, name)),
  );
  return html(
    'section',
    { class: 'evidence entries' },
    html('h3', {}, say('logs')),
    html('table', {}, head, ...rows),
    first > 1 || last < end ? html('p', {}, say('some-entries', { first, last, end })) : undefined,
    html('p', { class: 'legend' }, legend(['log']).slice(1), say('entries-legend')),
  );
}
