// SPDX-License-Identifier: Apache-2.0
// The lines of one call: which of them ran, and what they caused. The Java records `EventCode` and `Listing` explain
// the data.

import { html } from './elements.js';
import { say } from './messages.js';

/**
 * @typedef {{line: number, kind: string, text: string, field?: string, origin?: number, aside?: boolean}} CodeNote
 * @typedef {{name: string, lambda: boolean, path: string, line: number, source: Record<number, string>}} ListedMethod
 *
 * @typedef {object} CodeCall
 * @property {number} method
 * @property {number} depth
 * @property {number} times
 * @property {boolean} [main]
 * @property {number} [mainLine]
 * @property {number[]} ran
 * @property {number[]} partly
 * @property {CodeNote[]} notes
 * @property {CodeNote[]} [values]
 * @property {'OPEN' | 'MINOR' | 'LOWER_LAYER'} fold
 */

/** Of more consecutive lines that did not run, only the first and the last ones are shown at first. */
const MAX_SKIPPED_LINES = 6;
const FIRST_SKIPPED_LINES = 3;
const TAB_COLUMNS = 4;
/** A label with a longer value is hard to read, so the value appears only in a tooltip. */
const MAX_VALUE_LENGTH = 60;

/** @param {CodeNote} note */
export function noteView({ kind, text, field, origin }) {
  if (origin !== undefined) {
    const link = { 'data-reads': field, 'data-origin': origin, title: say('code-origin') };
    return html('button', { class: 'code-note of-read', ...link }, text);
  }
  const label = kind === 'FIELD' && text.length > MAX_VALUE_LENGTH ? text.replace(/(: | = ).*/s, '$1…') : text;
  return html(
    'span',
    { class: `code-note of-${kind.toLowerCase()}`, 'data-changes': kind !== 'READ' && field, title: text },
    label,
  );
}

/** @param {string} text */
function indentationOf(text) {
  return text.slice(0, text.length - text.trimStart().length);
}

/** @param {string} text */
function indentationColumns(text) {
  return indentationOf(text).replaceAll('\t', ' '.repeat(TAB_COLUMNS)).length;
}

/**
 * @param {CodeCall} call
 * @param {ListedMethod} method
 * @param {number} number
 */
function stateOfLine(call, method, number) {
  if (call.partly.includes(number)) return 'partly';
  if (call.ran.includes(number)) return 'ran';
  return number <= method.line ? 'declaration' : 'skipped';
}

/**
 * @param {CodeCall} call
 * @param {ListedMethod} method
 * @param {number} number
 * @param {number} margin the columns of indentation that all lines of the method have
 */
function lineView(call, method, number, margin) {
  const text = method.source[number];
  const state = stateOfLine(call, method, number);
  // `html` would replace tabs in a string. The style sheet indents the line, so that a wrapped one stays indented.
  const indentation = html('span', { class: 'code-indentation' }, new Text(indentationOf(text)));
  const pieces = text
    .trimStart()
    .split(/(?<=\))(?=\.)/)
    .flatMap((piece) => [new Text(piece), html('wbr')]);
  const source = html('code', {}, indentation, pieces);
  const values = (call.values ?? []).filter(({ line }) => line === number);
  const long = values.filter((value) => value.text.length > MAX_VALUE_LENGTH);
  const all = [...call.notes, ...values].filter((note) => note.line === number && !long.includes(note));
  const notes = all.filter(({ aside }) => !aside).map(noteView);
  const others = all.filter(({ aside }) => aside).map(noteView);
  if (others.length) {
    const summary = html('summary', {}, say('code-more-notes', { count: others.length }));
    notes.push(html('details', { class: 'code-aside' }, summary, others));
  }
  return html(
    'div',
    {
      class: number === call.mainLine ? `code-line ${state} main` : `code-line ${state}`,
      'data-number': number,
      title: long.map((value) => value.text).join('\n') || (state === 'partly' && say('code-partly')),
    },
    html('span', { class: 'code-number' }, String(number)),
    html('div', { style: `--columns: ${Math.max(0, indentationColumns(text) - margin)}` }, source, notes),
  );
}

/** @param {HTMLElement[]} skipped */
function shortenedLines(skipped) {
  if (skipped.length <= MAX_SKIPPED_LINES) return skipped;
  const middle = skipped.slice(FIRST_SKIPPED_LINES, -1);
  const summary = html('summary', {}, say('code-skipped-lines', { count: middle.length }));
  const folded = html('details', { class: 'code-gap' }, summary, middle);
  return [...skipped.slice(0, FIRST_SKIPPED_LINES), folded, ...skipped.slice(-1)];
}

/**
 * @param {CodeCall} call
 * @param {ListedMethod} method
 * @returns {HTMLElement[]}
 */
export function lineViews(call, method) {
  const numbers = Object.keys(method.source)
    .map(Number)
    .filter((number) => method.source[number].trim());
  const last = numbers[numbers.length - 1];
  if (/^\s*}[);]*\s*$/.test(method.source[last]) && call.notes.every(({ line }) => line !== last)) {
    numbers.pop(); // the next heading shows where the method ends
  }
  const margin = Math.min(...numbers.map((number) => indentationColumns(method.source[number])));
  const views = [];
  let skipped = [];
  for (const number of numbers) {
    const view = lineView(call, method, number, margin);
    if (stateOfLine(call, method, number) === 'skipped') {
      skipped.push(view);
    } else {
      views.push(...shortenedLines(skipped), view);
      skipped = [];
    }
  }
  return [...views, ...shortenedLines(skipped)];
}
