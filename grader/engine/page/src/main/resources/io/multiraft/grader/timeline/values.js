// SPDX-License-Identifier: Apache-2.0
// Input, expected and actual result of a test without a network.

import { html } from './elements.js';
import { say } from './messages.js';

/** @typedef {import('./evidence.js').Value} Value */

/**
 * The words of a value, with a mark on each word or number that differs from `other`.
 *
 * @param {string} words
 * @param {string} [other]
 */
function withDifferences(words, other) {
  if (other === undefined) return [words];
  const [own, others] = [words, other].map((text) => text.split(/([\p{L}\p{N}_]+)/u));
  const first = own.findIndex((token, at) => token !== others[at]);
  const last = own.map((token, at) => token === others[at + others.length - own.length]).lastIndexOf(false);
  const differs = (/** @type {number} */ at) =>
    own.length === others.length ? own[at] !== others[at] : first >= 0 && first <= at && at <= last;
  return own.map((token, at) => (token && differs(at) ? html('mark', {}, token) : token));
}

/**
 * The row of a value, and its name without that row: `actualOwners` is `owners` in the row `actual`.
 *
 * @param {Value} value
 */
function placeOf({ name }) {
  if (name === 'exception') return { row: 'actual', label: name };
  const [, row = 'input', rest = name] = /^(expected|actual)(.*)/.exec(name) ?? [];
  return { row, label: rest.charAt(0).toLowerCase() + rest.slice(1) };
}

/**
 * What a result is compared with: the other result of the same name, or else the value before the call.
 *
 * @param {Value} value
 * @param {Value[]} values
 */
function counterpart(value, values) {
  const { row } = placeOf(value);
  const prefixes = !value.name.startsWith(row) ? [] : row === 'actual' ? ['expected', 'old', 'previous'] : ['actual'];
  return prefixes.map((prefix) => values.find(({ name }) => name === value.name.replace(row, prefix))).find(Boolean)
    ?.words;
}

/**
 * @param {Value} value
 * @param {Value[]} values
 */
function valueLine(value, values) {
  const { label } = placeOf(value);
  const words = html('code', {}, ...withDifferences(value.words, counterpart(value, values)));
  return html('div', {}, label && html('var', {}, `${label} = `), words);
}

/**
 * The table. The input is what the test has done, and the expected result ends with the rules. Where the finding has
 * nothing for a row, the row says the same in words.
 *
 * @param {import('./evidence.js').Heading} heading
 */
export function valueTable(heading) {
  const note = html('p', {}, say('no-network'));
  if (!heading.failed) return note;
  const { values = [], rules = [] } = heading.evidence ?? {};
  const linesOf = (/** @type {(string | undefined)[]} */ sentences) => sentences.map((line) => html('div', {}, line));
  const valuesOf = (/** @type {string} */ row) =>
    values.filter((value) => placeOf(value).row === row).map((value) => valueLine(value, values));
  const choices = {
    input: [linesOf(heading.story ?? []), valuesOf('input'), linesOf([heading.title])],
    expected: [[...valuesOf('expected'), ...linesOf(rules)], linesOf([heading.meaning])],
    actual: [valuesOf('actual'), linesOf((heading.facts ?? '').split('\n'))],
  };
  const rows = Object.entries(choices).map(([row, contents]) => {
    const content = contents.find((lines) => lines.length);
    return html('tr', { class: row }, html('th', {}, say(`row-${row}`)), html('td', {}, content));
  });
  return html('section', {}, note, html('table', {}, ...rows));
}
