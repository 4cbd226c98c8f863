// SPDX-License-Identifier: Apache-2.0
// Draws the task, the outcome of the run, and the fields of the nodes. The Java record `RunView` explains the data.

import { actionButton, part, redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';
import { legend } from '../timeline/notation.js';
import { variableSection } from '../timeline/variables.js';
import { disabledIf, stepUnless, withKey } from './controls.js';

/**
 * @typedef {import('./picture.js').Position} Position
 * @typedef {import('./cards.js').SimNode} SimNode
 * @typedef {{words: string, differs: boolean}} Row
 * @typedef {{step: number, faulty: Row[], correct: Row[]}} Difference
 * @typedef {{
 *   name: string,
 *   fault: string,
 *   goal: string,
 *   hints: string[],
 *   controls: string[],
 *   brokenRule: ?string,
 *   verdict: string,
 *   lesson: ?string,
 *   difference: ?Difference,
 *   lastStep: ?Difference,
 *   correct: ?Position,
 *   others: {name: string, label: string, solved: boolean}[],
 * }} Task
 * @typedef {{heading: string, paragraphs: Record<string, string>}} Problem
 * @typedef {{verb: string, arguments: string[], description: string}} Line
 * @typedef {{
 *   system: string,
 *   code: string,
 *   actions: Line[],
 *   position: Position,
 *   problem: ?Problem,
 *   task: ?Task,
 *   fork: ?{event: number, title: string, failure: ?string},
 *   keys: string[],
 * }} View
 * @typedef {{code: boolean, fields: boolean, all: boolean, hints: Record<string, number>}} Settings
 * @typedef {import('./server.js').SavedRun} SavedRun
 */

const MAX_COMPARED_ROWS = 6;

/** @type {Record<string, string[]>} what the legend explains in each system, besides the roles */
const LEGENDS = {
  raft: ['log'],
  kv: ['sessions'],
  config: ['sessions', 'versions'],
  sharded: ['buckets', 'sessions', 'versions'],
  transactions: ['transactions', 'versions'],
};

/**
 * The number of the last action that is not undone. An action that does not fit the code has no step.
 *
 * @param {Position} position
 */
export function lastAction({ steps, end }) {
  return steps.length + Number(Boolean(end?.line) && ['MISFIT', 'INVALID'].includes(end?.cause ?? ''));
}

/**
 * @param {View} view
 * @param {SavedRun} saved
 * @param {Settings} settings
 */
export function drawHeader({ system, code, actions, position, task, fork }, saved, settings) {
  const count = lastAction(position);
  const toggle = (/** @type {'code' | 'fields' | 'all'} */ name) =>
    actionButton(say(name), { action: 'toggle', name }, { 'aria-pressed': String(settings[name]) });
  const savedWords = saved.content === 'this-run' ? say('is-saved') : count ? say('is-not-saved') : '';
  const puzzles = task?.others.map(({ name, label, solved }) =>
    html('option', { value: name }, solved ? `✓ ${label}` : label),
  );
  const buttons = [
    html('span', { class: 'faint' }, `${Math.round(position.micros / 1000)} ms`),
    task?.controls.length ? toggle('all') : undefined,
    task ? undefined : withKey('c', toggle('code')),
    withKey('f', toggle('fields')),
    withKey('u', actionButton(say('undo'), { action: 'go-to', by: -1 }, stepUnless(!count))),
    withKey(
      'r',
      actionButton(
        say('redo'),
        { action: 'go-to', by: 1 },
        stepUnless(count === actions.length || Boolean(position.end)),
      ),
    ),
    withKey('s', actionButton(say('save'), { action: 'save' })),
    html('span', { id: 'saved', class: 'faint', title: saved.file ?? undefined }, savedWords),
  ];
  redraw(
    'controls',
    html('h1', {}, say('title')),
    task
      ? html('select', { id: 'puzzle', 'aria-label': say('puzzle') }, puzzles)
      : html('span', { class: 'code', title: code }, `${system} (${code})`),
    task
      ? html(
          'span',
          { class: 'faint' },
          say('solved-count', { count: task.others.filter(({ solved }) => solved).length, total: task.others.length }),
        )
      : undefined,
    fork
      ? html('label', {}, say('after-event'), html('input', { id: 'fork', type: 'number', min: 0, value: fork.event }))
      : undefined,
    html('span', { class: 'actions' }, buttons),
  );
}

/**
 * @param {string} className
 * @param {(Node | undefined)[]} paragraphs
 * @param {(Node | undefined)[]} buttons
 */
function banner(className, paragraphs, buttons) {
  return html(
    'div',
    { class: `banner ${className}` },
    html('div', {}, paragraphs),
    html('div', { class: 'buttons' }, buttons),
  );
}

/**
 * @param {Task} task
 * @param {SavedRun} saved
 * @param {number} hints how many are shown
 */
function puzzleBanner(task, { file, content, gradedFile }, hints) {
  const fault = html('p', {}, task.fault);
  if (task.lesson) {
    const place = task.others.findIndex(({ name }) => name === task.name);
    const next = [...task.others.slice(place + 1), ...task.others.slice(0, place)].find(({ solved }) => !solved);
    const compare = actionButton(
      say(task.correct ? 'show-faulty' : 'show-both'),
      { action: 'compare', both: !task.correct },
      { class: 'main' },
    );
    return banner(
      'solved',
      [
        fault,
        html('b', { id: 'verdict' }, task.verdict),
        ' ',
        html('span', { id: 'answer', class: content }, say(`answer.${content}`, { file: file ?? '' })),
        gradedFile ? html('p', { id: 'graded-file' }, say('answer.elsewhere', { file: gradedFile })) : undefined,
      ],
      [withKey('b', compare), next && actionButton(say('next-puzzle'), { action: 'open', puzzle: next.name })],
    );
  }
  const count = task.hints.length;
  const hint = withKey(
    'h',
    actionButton(
      say('hint', { number: Math.min(hints + 1, count), count }),
      { action: 'hint', puzzle: task.name, count: hints + 1 },
      disabledIf(hints >= count),
    ),
  );
  return banner(
    '',
    [
      fault,
      html('b', {}, say('goal'), ' ', task.goal),
      html(
        'ol',
        {},
        task.hints.slice(0, hints).map((text) => html('li', {}, text)),
      ),
    ],
    count ? [hint] : [],
  );
}

/** @param {View} view */
function testBanner({ fork, position: { origin, steps } }) {
  if (!fork) return undefined;
  const next = steps.length ? undefined : origin?.next;
  let step = steps.length ? say('left-test') : '';
  if (next) {
    const words = next.node ? say('event-of', { actor: next.node, words: next.text }) : next.text;
    step = say('next-step', { step: words });
  }
  return banner(
    fork.failure ? 'failed' : '',
    [
      html('p', {}, say(fork.failure ? 'test-fails' : 'test-passes', { test: fork.title })),
      html('b', {}, fork.failure),
      html('p', {}, step),
    ],
    [
      withKey(
        ',',
        actionButton(say('step-back'), { action: 'fork', by: -1 }, stepUnless(!fork.event || steps.length > 0)),
      ),
      withKey(
        '.',
        actionButton(say('step-forward'), { action: 'fork', by: 1 }, { class: 'main', ...stepUnless(!next) }),
      ),
    ],
  );
}

/**
 * What each system does in one action: that of their first difference, or the last one while both are shown.
 *
 * @param {View} view
 * @param {Task} task
 * @param {Difference} difference
 */
function comparison({ actions }, { correct, lesson, lastStep }, difference) {
  const shown = lastStep ?? difference;
  const { step } = shown;
  const sides = [shown.faulty, shown.correct];
  const equalRows = Math.min(...sides.map(rowsBeforeDifference));
  const isLong = sides.some((rows) => rows.length > MAX_COMPARED_ROWS);
  let title = say('start');
  if (step >= 0) {
    title = say(step === difference.step ? 'differs' : 'step', { number: step + 1, action: actions[step].description });
  }
  return html(
    'div',
    { class: 'comparison' },
    html('h2', {}, title, ' ', html('span', { class: 'faint' }, correct ? say('step-both') : '')),
    column('faulty', sides[0], equalRows, isLong),
    column('correct', sides[1], equalRows, isLong),
    html('p', { class: 'lesson' }, html('b', {}, say('lesson')), ' ', lesson),
  );
}

/** @param {Row[]} rows */
function rowsBeforeDifference(rows) {
  const index = rows.findIndex(({ differs }) => differs);
  return index < 0 ? rows.length : index;
}

/**
 * @param {'faulty' | 'correct'} system
 * @param {Row[]} rows
 * @param {number} equalRows how many rows at the beginning are the same in both systems
 * @param {boolean} isLong whether only the differences and the rows directly before them are shown
 */
function column(system, rows, equalRows, isLong) {
  const isDifference = (/** @type {number} */ index) => index === equalRows || rows[index]?.differs;
  const paragraphs = [];
  for (const [index, { words, differs }] of rows.entries()) {
    if (!isLong || isDifference(index) || isDifference(index + 1)) {
      paragraphs.push(html('p', { class: differs ? 'differs' : '' }, words));
    } else if (paragraphs.at(-1)?.className !== 'faint') {
      paragraphs.push(html('p', { class: 'faint' }, '…'));
    }
  }
  if (rows.length <= equalRows) paragraphs.push(html('p', { class: 'faint' }, say('nothing-more')));
  const content = html('div', { class: 'rows', tabindex: 0 }, paragraphs);
  return html('div', { class: system }, html('h3', {}, say(system)), content);
}

/** @param {View} view */
function legendOf({ task, position, system, keys }) {
  const hasData = system !== 'raft';
  if (task?.correct)
    return [
      html('span', { class: 'fact changed' }, say('legend-differs')),
      hasData ? html('span', { class: 'fact gone' }, say('legend-lacks')) : undefined,
    ];
  const groups = position.nodes.filter(({ server }) => server).map(({ group }) => group);
  const hasFollowers = new Set(groups).size < groups.length;
  const parts = [
    hasFollowers || !hasData ? 'roles' : 'outages',
    ...(hasData ? ['changes', 'removals'] : []),
    ...LEGENDS[system],
  ];
  return [...legend(parts), keys.map((key, bucket) => say('key-in-bucket', { key, bucket })).join(' ')];
}

/** @param {View} view */
function outcome(view) {
  const { problem, task, position } = view;
  if (problem) {
    const paragraphs = Object.entries(problem.paragraphs).flatMap(([label, text]) => [
      html('dt', {}, label),
      html('dd', {}, text),
    ]);
    let heading = problem.heading;
    const number = lastAction(position);
    if (number > position.steps.length)
      heading = say('misfit', { number, action: view.actions[number - 1].description });
    else if (position.steps.length) heading = say('undo-advice');
    else if (view.fork) heading = say('fails-here');
    return html('div', { class: 'problem' }, html('b', {}, heading), html('dl', {}, paragraphs));
  }
  if (task?.difference) return comparison(view, task, task.difference);
  return task && position.end ? html('div', { class: 'problem' }, task.verdict) : undefined;
}

/**
 * @param {View} view
 * @param {SavedRun} saved
 * @param {Settings} settings
 */
export function drawTexts(view, saved, { hints }) {
  const { task, position, actions, fork } = view;
  redraw('task', task ? puzzleBanner(task, saved, hints[task.name] ?? 0) : testBanner(view));
  redraw('outcome', outcome(view));
  redraw(
    'remark',
    ...(task?.brokenRule && !position.end ? [html('b', {}, say('broken-rule')), ' ', task.brokenRule] : []),
  );
  redraw(
    'introduction',
    ...(actions.length || fork
      ? []
      : ['introduction', 'select-help', 'keys-help'].map((key) => html('p', {}, say(key)))),
  );
  redraw('legend', ...legendOf(view));
  redraw('spoken', ...(position.steps.at(-1)?.effects ?? []).map(({ node, text }) => html('p', {}, `${node} ${text}`)));
}

/**
 * The outcome of the last action.
 *
 * @param {string[]} lines
 * @param {boolean} isOk
 */
export function drawNotice(lines, isOk) {
  const close = actionButton('', { action: 'close-notice' }, { 'aria-label': say('close'), title: say('close') });
  redraw('notice', ...lines.map((text) => html('span', {}, text)), lines.length ? close : undefined);
  part('notice').className = isOk ? 'ok' : '';
}

/** @param {?string} problem why the page cannot show the run as it is now */
export function drawProblem(problem) {
  redraw('problem', ...(problem ? problem.split('\n') : []).map((line) => html('p', {}, line)));
}

/**
 * Lists the fields of nodes, and marks those that had other values before.
 *
 * @param {SimNode[]} nodes
 * @param {SimNode[]} before
 * @param {boolean} hasCode false in a puzzle
 */
export function drawFields(nodes, before, hasCode) {
  const tables = nodes.flatMap(({ name, fields }) => {
    const old = before.find((node) => node.name === name)?.fields ?? fields;
    const removed = Object.fromEntries(Object.keys(old).map((field) => [field, null]));
    const events = [
      { kind: 'start', variables: old },
      { kind: 'start', variables: { ...removed, ...fields } },
    ];
    return variableSection({ events }, 1, name, hasCode) ?? [];
  });
  const isChanged = (/** @type {HTMLElement} */ table) => Number(Boolean(table.querySelector('.changed')));
  tables.sort((one, other) => isChanged(other) - isChanged(one));
  redraw('fields', html('p', { class: 'faint' }, say(tables.length ? 'fields-help' : 'no-fields')), ...tables);
}
