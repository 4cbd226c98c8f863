// SPDX-License-Identifier: Apache-2.0
// The fields of the student's objects after an event, with what the event has changed.

import { html } from './elements.js';
import { say } from './messages.js';
import { originButton, rowsBefore } from './origins.js';

/** @typedef {{events: import('./origins.js').EventWithRows[]}} RecordedRun */

const byName = new Intl.Collator('en', { numeric: true }).compare;

/**
 * A table for each object, with the changed rows first and long constants last; undefined if the event's node has no
 * fields to show.
 *
 * @param {RecordedRun} run
 * @param {number} index
 * @param {string} node its name
 * @param {boolean} [hasOrigins] whether a click on a field leads to the event that has changed it
 */
export function variableSection(run, index, node, hasOrigins = true) {
  const { lane, kind } = run.events[index];
  const valuesOf = (/** @type {Map<string, import('./origins.js').Row>} */ all) =>
    new Map([...all].flatMap(([name, { value }]) => (value === null ? [] : [[name, String(value)]])));
  const rows = rowsBefore(run.events, lane, index + 1, 'variables');
  const after = valuesOf(rows);
  if (kind === 'fault') return undefined;
  if (!after.size)
    return kind !== 'direct' && run.events.some((event) => event.lane === lane && event.variables)
      ? html('p', { class: 'when' }, say('no-fields-yet'))
      : undefined;
  const before = valuesOf(rowsBefore(run.events, lane, index, 'variables'));
  const isChanged = (/** @type {string} */ name) => before.size > 0 && before.get(name) !== after.get(name);
  const changesLater = new Set(
    run.events
      .filter((event) => event.lane === lane && event.variables)
      .slice(1)
      .filter((event) => event.kind !== 'start')
      .flatMap((event) => Object.keys(event.variables ?? {})),
  );
  const rank = (/** @type {string} */ name) =>
    isChanged(name) ? 0 : changesLater.has(name) ? 1 : 2 + (after.get(name) ?? '').length;
  const names = [...new Set([...after.keys(), ...before.keys()])].sort((a, b) => rank(a) - rank(b) || byName(a, b));
  const objectOf = (/** @type {string} */ name) => name.split('.')[0];
  const row = (/** @type {string} */ name) => {
    const [old, value] = [before.get(name), after.get(name)];
    const content = isChanged(name)
      ? [old && html('del', {}, old), old && value && ' → ', value && html('ins', {}, value)]
      : [value];
    const parts = name
      .slice(objectOf(name).length + 1)
      .split(/(?=[.[])/)
      .flatMap((part) => [part, html('wbr')]);
    const known = hasOrigins && rows.get(name);
    const label = known ? originButton(name, node, known, parts) : parts;
    return html('tr', { class: isChanged(name) ? 'changed' : '' }, html('th', {}, label), html('td', {}, ...content));
  };
  const tables = [...new Set(names.map(objectOf))].flatMap((object) => [
    html('h3', {}, say('variables', { object, node })),
    html('table', {}, ...names.filter((name) => objectOf(name) === object).map(row)),
  ]);
  return html('section', { class: 'variables' }, ...tables);
}
