// SPDX-License-Identifier: Apache-2.0
// Draws an entry of a log, for the failure page and for the cluster page.

import { html } from './elements.js';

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
  return html('span', { class: classes.join(' '), style: `--term:${Number(term) % 8 || 0}` }, html('small', {}, String(index)), term);
}
