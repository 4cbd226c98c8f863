// SPDX-License-Identifier: Apache-2.0
// Draws the task, the actions of the run and its outcome. The Java record `RunView` explains the data.

import { disabledIf, withKey } from './explore-system.js';
import { actionButton, redraw } from './redraw.js';
import { html, say } from './shared.js';

/**
 * @typedef {{name: string, fault: string, goal: string, hints: string[], brokenRule: ?string, verdict: string, lesson: ?string, difference: number, showsCorrect: boolean, others: Record<string, string>}} Task
 * @typedef {{heading: string, paragraphs: Record<string, string>}} Problem
 * @typedef {{system: string, code: string, actions: {number: number, text: string}[], position: import('./explore-system.js').Position, problem: ?Problem, task: ?Task, forkEvent: ?number, keys: string[]}} View
 */

/** Of an action other than the last, only so many effects are listed. */
const MAX_EARLIER_EFFECTS = 3;

/**
 * @param {View} view
 * @param {boolean} showsFields
 */
export function drawControls({ system, code, actions, position, task, forkEvent }, showsFields) {
  const count = position.steps.length;
  const puzzles = Object.entries(task?.others ?? {}).map(([value, label]) => html('option', { value }, label));
  redraw(
    'controls',
    html('h1', {}, say('title')),
    task ? html('select', { id: 'puzzle', 'aria-label': say('puzzle') }, puzzles) : html('span', {}, `${system} (${code})`),
    forkEvent === null ? undefined : html('label', {}, say('after-event'), html('input', { id: 'fork', type: 'number', min: 0, value: forkEvent })),
    html('span', { class: 'last faint' }, say('clock', { millis: Math.round(position.micros / 1000), event: position.events })),
    withKey('f', actionButton(say('fields'), { action: 'fields' }, { 'aria-pressed': String(showsFields) })),
    withKey('u', actionButton(say('undo'), { action: 'go-to', by: -1 }, disabledIf(!count))),
    withKey('r', actionButton(say('redo'), { action: 'go-to', by: 1 }, disabledIf(count === actions.length || Boolean(position.end)))),
    withKey('s', actionButton(say('save'), { action: 'save' })),
  );
}

/**
 * @param {Task} task
 * @param {number} hints how many are shown
 */
export function drawTask(task, hints) {
  const count = task.hints.length;
  const next = actionButton(say('hint', { number: Math.min(hints + 1, count), count }), { action: 'hint' }, disabledIf(hints >= count));
  const content = task.showsCorrect
    ? [html('p', {}, html('b', {}, say('correct-system'))), html('p', {}, task.lesson)]
    : [
        count ? withKey('h', next) : undefined,
        html('p', {}, task.fault),
        html('p', {}, html('b', {}, say('goal'), ' ', task.goal)),
        html('ol', { 'aria-live': 'polite' }, task.hints.slice(0, hints).map((hint) => html('li', {}, hint))),
      ];
  redraw('task', ...content);
}

/** @param {View} view */
export function drawRun({ actions, position: { steps }, task }) {
  const items = actions.map(({ number, text }, index) => {
    const step = steps[index];
    const isCurrent = index === steps.length - 1;
    const all = step?.effects ?? [];
    const effects = isCurrent || all.length <= MAX_EARLIER_EFFECTS ? all : ['…', ...all.slice(1 - MAX_EARLIER_EFFECTS)];
    return html(
      'div',
      { class: `step ${isCurrent ? 'current' : ''} ${step ? '' : 'undone'} ${step?.skipped ? 'skipped' : ''}` },
      actionButton(`${String(number).padStart(3)} ${text}`, { action: 'go-to', count: index + 1 }, { tabindex: '-1' }),
      effects.map((effect) => html('p', {}, effect)),
      task?.difference === index ? html('p', { class: 'warning' }, say('differs')) : undefined,
    );
  });
  const start = actions.length ? actionButton(`    ${say('start')}`, { action: 'go-to', count: 0 }) : html('p', {}, say('introduction'));
  redraw('run', html('h2', {}, say('run')), start, ...items);
}

/** @param {Task} task */
function solution(task) {
  const names = Object.keys(task.others);
  const next = names[names.indexOf(task.name) + 1];
  return html(
    'div',
    { class: 'solved' },
    html('b', { id: 'verdict' }, task.showsCorrect ? '' : task.verdict),
    actionButton(say(task.showsCorrect ? 'show-faulty' : 'show-correct'), { action: 'compare', correct: !task.showsCorrect }, { class: 'main' }),
    html('div', { class: 'row' }, actionButton(say('save-answer'), { action: 'save' }), next && actionButton(say('next'), { action: 'open', puzzle: next })),
  );
}

/** @param {View} view */
function outcome({ problem, task, position }) {
  if (problem) {
    const paragraphs = Object.entries(problem.paragraphs).flatMap(([label, text]) => [html('dt', {}, label), html('dd', {}, text)]);
    const advice = position.steps.length ? say('undo-advice') : '';
    return html('div', { class: 'problem' }, html('b', {}, problem.heading), html('dl', {}, paragraphs), advice);
  }
  if (task?.lesson) return solution(task);
  if (task && position.end) return html('div', { class: 'problem' }, task.verdict);
  return task?.brokenRule ? html('div', {}, html('b', {}, say('broken-rule')), task.brokenRule) : undefined;
}

/** @param {View} view */
export function drawOutcome(view) {
  redraw('outcome', outcome(view));
}
