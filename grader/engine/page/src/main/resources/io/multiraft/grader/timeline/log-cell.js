// SPDX-License-Identifier: Apache-2.0
// Reads and draws the entries of a log, for all pages.

import { html } from './elements.js';

/**
 * The entries of a log such as `compacted up to 3 4..6@1 7@2`, as segments.
 *
 * @param {string} text
 */
export function parseLog(text) {
  return [...String(text).matchAll(/(\d+)(?:\.\.(\d+))?@(\d+|\?)/g)].map(([, from, to, term]) => ({
    from: Number(from),
    to: Number(to ?? from),
    term,
  }));
}

/**
 * The last entries of each segment of a log.
 *
 * @param {string} text
 * @param {number} limit
 */
export function lastEntries(text, limit) {
  return parseLog(text).flatMap(({ from, to, term }) => {
    const first = Math.max(from, to - limit + 1);
    return Array.from({ length: to - first + 1 }, (none, offset) => ({ index: first + offset, term }));
  });
}

/**
 * An entry as a cell that shows its index above its term, and has the colour of this term.
 *
 * @param {number} index
 * @param {string} term `?` if it is unknown
 * @param {string[]} marks further CSS classes
 * @returns {HTMLElement}
 */
export function logCell(index, term, marks) {
  const classes = ['cell', ...(term === '?' ? ['unknown'] : []), ...marks];
  return html(
    'span',
    { class: classes.join(' '), style: `--term:${Number(term) % 8 || 0}` },
    html('small', {}, String(index)),
    term,
  );
}

/**
 * How far a server has got with an entry, as a CSS class.
 *
 * @param {number} index
 * @param {{commitIndex?: number, lastApplied?: number}} server
 */
export function progressOf(index, { commitIndex = 0, lastApplied = 0 }) {
  return index <= lastApplied ? 'applied' : index <= commitIndex ? 'committed' : 'appended';
}
