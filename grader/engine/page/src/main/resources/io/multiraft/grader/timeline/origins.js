// SPDX-License-Identifier: Apache-2.0
// Answers "where did this value come from?" for a row of the fields or of the state.

import { html } from './elements.js';
import { say } from './messages.js';

/**
 * @typedef {{lane?: number, kind: string, firstRead?: string[], variables?: object, state?: object}} EventWithRows
 * @typedef {{value: any, origin: number, isCertain: boolean}} Row `origin` is the event that has set the value, which
 *   is null if the row was removed. Unless it `isCertain`, an earlier event may have set it
 * @typedef {{name: string, node: string, origin: number, isCertain: boolean}} FieldQuestion
 */

/**
 * The rows of a lane after all events before `end`. The Java class `VariableChanges` decides which rows an event sets.
 *
 * @param {EventWithRows[]} events
 * @param {number | undefined} lane
 * @param {number} end
 * @param {'variables' | 'state'} table
 */
export function rowsBefore(events, lane, end, table) {
  /** @type {Map<string, Row>} */
  const rows = new Map();
  for (const [origin, event] of events.slice(0, end).entries()) {
    for (const [name, value] of Object.entries((event.lane === lane && event[table]) || {})) {
      const object = table === 'state' ? table : name.split('.')[0];
      rows.set(name, { value, origin, isCertain: event.kind !== 'earlier' && !event.firstRead?.includes(object) });
    }
  }
  return rows;
}

/**
 * The name of a row as a button. It has no listener, because one page reuses its elements.
 *
 * @param {string} name
 * @param {string} node
 * @param {Row} row
 * @param {(Node | string)[]} label
 */
export function originButton(name, node, { origin, isCertain }, label) {
  const question = { name, node, origin, isCertain };
  const attributes = { type: 'button', class: 'origin-link', title: say('code-origin'), 'data-field': name };
  return html('button', { ...attributes, 'data-question': JSON.stringify(question) }, label);
}

/**
 * Calls `answer` for each click on a row with such a button, unless the user is selecting its text.
 *
 * @param {(question: FieldQuestion, usesMouse: boolean) => void} answer
 */
export function onFieldClick(answer) {
  document.addEventListener('click', ({ target, detail }) => {
    const button = target instanceof Element ? target.closest('tr')?.querySelector('.origin-link') : undefined;
    if (button && (button === target || getSelection()?.isCollapsed)) {
      answer(JSON.parse(button.getAttribute('data-question') ?? ''), detail > 0);
    }
  });
}

/**
 * Whether `row` shows an element or a field of what the row `outer` shows.
 *
 * @param {string} row
 * @param {string} outer
 */
export function isWithinRow(row, outer) {
  return row.startsWith(`${outer}[`) || row.startsWith(`${outer}.`);
}
