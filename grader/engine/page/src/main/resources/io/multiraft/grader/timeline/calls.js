// SPDX-License-Identifier: Apache-2.0
// The calls of a test without a network: arguments, printed lines, result and variables.

import { html } from './elements.js';
import { say } from './messages.js';
import { variableSection } from './variables.js';

/**
 * @typedef {{
 *   lane: number,
 *   kind: string,
 *   number: number,
 *   name: string,
 *   marks: {text: string}[],
 *   prints?: string[],
 * }} Call
 */

/** The calls before these last ones are folded. */
const OPEN_CALLS = 4;

/**
 * @param {{events: Call[], lanes: {name: string}[]}} run
 * @param {boolean} hasFailed
 */
export function callList(run, hasFailed) {
  const calls = run.events
    .filter(({ kind }) => kind === 'direct')
    .map((call, index) => {
      const isLast = index === run.events.length - 1;
      const object = run.lanes[call.lane].name;
      const variables = variableSection(run, index, object);
      return html(
        'div',
        { class: `direct-call${isLast && hasFailed ? ' last' : ''}` },
        html(
          'div',
          {},
          html('var', {}, say('call-on', { number: call.number, object }), ' '),
          html('code', {}, call.name),
        ),
        ...(call.prints ?? []).map((line) =>
          html('div', { class: 'prints' }, html('var', {}, 'System.out '), html('code', {}, line)),
        ),
        html('div', {}, '→ ', html('code', {}, call.marks[0].text)),
        variables && html('details', { open: isLast && '' }, html('summary', {}, say('fields')), variables),
      );
    });
  if (!calls.length) return '';
  const earlier = calls.slice(0, -OPEN_CALLS);
  const folded = earlier.length
    ? html('details', {}, html('summary', {}, say('earlier-calls', { count: earlier.length })), ...earlier)
    : undefined;
  return html('section', {}, html('h3', {}, say('last-calls')), folded, ...calls.slice(-OPEN_CALLS));
}
