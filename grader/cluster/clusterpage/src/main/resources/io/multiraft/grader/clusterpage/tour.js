// SPDX-License-Identifier: Apache-2.0
// The tour: what to try, and what to look for. The style sheet marks the controls of the current step.

import { redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

const STEPS = ['groups', 'key', 'load', 'election', 'partition', 'handover', 'end'];

/**
 * @param {number} position of the step, from 0
 * @param {boolean} isSharded
 */
export function drawTour(position, isSharded) {
  const steps = STEPS.filter((step) => isSharded || step !== 'handover');
  const step = steps[position];
  const link = (/** @type {string} */ name, /** @type {number} */ target) =>
    html(
      'button',
      { type: 'button', id: name, 'data-step': target, 'data-repeats': '', disabled: steps[target] ? undefined : '' },
      say(name),
    );
  const paragraph = (/** @type {string} */ name) =>
    html('p', {}, html('b', {}, say(`tour-${name}`)), ' ', say(`tour.${step}.${name}`));
  if (document.body.dataset.tour !== step) document.body.dataset.tour = step;
  redraw(
    'tour',
    html('h2', {}, say('tour-step', { number: position + 1, count: steps.length, title: say(`tour.${step}.title`) })),
    paragraph('try'),
    paragraph('look'),
    html('nav', {}, link('tour-back', position - 1), link('tour-next', position + 1)),
  );
}
