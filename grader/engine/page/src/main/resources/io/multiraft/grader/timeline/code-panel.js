// SPDX-License-Identifier: Apache-2.0
// The panel with the code of an event. The failure page and the page of `./lab explore` share it.

import { lineViews, noteView } from './code-lines.js';
import { html } from './elements.js';
import { say } from './messages.js';
import { isWithinRow } from './origins.js';

/**
 * @typedef {import('./code-lines.js').CodeCall} CodeCall
 * @typedef {import('./code-lines.js').ListedMethod} ListedMethod
 * @typedef {{methods: ListedMethod[], problem?: string}} Listing
 *
 * @typedef {object} CodeEvent
 * @property {number} number
 * @property {string} kind
 * @property {string} [name]
 * @property {number} [lane]
 * @property {boolean} [ranCode]
 * @property {{calls: CodeCall[], notes: import('./code-lines.js').CodeNote[], remarks: string[]}} [code]
 * @property {Record<string, string | null>} [variables]
 * @property {Record<string, unknown>} [state]
 */

const MAX_INDENTED_CALLS = 6;
const MAX_FOLDED_NOTES = 2;

/** @param {ListedMethod} method */
function methodName({ name, lambda }) {
  return lambda ? say('code-lambda', { method: name }) : name;
}

/**
 * @param {CodeCall} call
 * @param {Listing} listing
 */
function callView(call, listing) {
  const method = listing.methods[call.method];
  const heading = html(
    'summary',
    { style: `--depth: ${Math.min(call.depth, MAX_INDENTED_CALLS)}` },
    html('b', {}, methodName(method)),
    call.times > 1 ? ` ×${call.times} ` : ' ',
    html('span', { class: 'code-place', title: method.path }, `${method.path.split('/').at(-1)}:${method.line}`),
  );
  return html(
    'details',
    { class: call.main ? 'code-call main' : 'code-call', open: '' },
    heading,
    lineViews(call, method),
  );
}

/**
 * One row for consecutive calls that are folded.
 *
 * @param {CodeCall[]} calls
 * @param {Listing} listing
 */
function foldedCalls(calls, listing) {
  if (!calls.length) return [];
  const namesOf = (/** @type {CodeCall['fold']} */ reason) => {
    const names = calls.filter(({ fold }) => fold === reason).map((call) => methodName(listing.methods[call.method]));
    return [...new Set(names)].join(', ');
  };
  const lower = namesOf('LOWER_LAYER');
  const words = [namesOf('MINOR'), lower && say('code-lower-layer', { methods: lower })].filter(Boolean).join(' · ');
  const style = `--depth: ${Math.min(calls[0].depth, MAX_INDENTED_CALLS)}`;
  const summary = html('summary', { style, title: words }, words);
  const fold = html(
    'details',
    { class: 'code-fold' },
    summary,
    calls.map((call) => callView(call, listing)),
  );
  // what the folded calls have done stays visible
  const effects = calls.flatMap((call) => (call.fold === 'MINOR' ? call.notes : [])).filter(({ aside }) => !aside);
  const labels = effects.slice(0, MAX_FOLDED_NOTES).map((note) => noteView({ ...note, field: undefined }));
  return labels.length ? [fold, html('div', { class: 'code-effects' }, labels)] : [fold];
}

/**
 * @param {CodeCall[]} calls
 * @param {Listing} listing
 */
function callViews(calls, listing) {
  const views = [];
  let folded = [];
  for (const call of calls) {
    if (call.fold === 'OPEN') {
      views.push(...foldedCalls(folded, listing), callView(call, listing));
      folded = [];
    } else {
      folded.push(call);
    }
  }
  return [...views, ...foldedCalls(folded, listing)];
}

/** @param {string} text */
function codeRemark(text) {
  return html('p', { class: 'code-remark' }, text);
}

/**
 * @param {Listing} listing
 * @param {CodeEvent | undefined} event
 */
function codeContent(listing, event) {
  if (listing.problem) return [codeRemark(listing.problem)];
  if (event?.ranCode && !event.code) return [codeRemark(say('code-omitted', { number: event.number }))];
  if (!event?.code?.calls.length) return [codeRemark(say('code-none'))];
  const { calls, notes, remarks } = event.code;
  const elsewhere = html('p', { class: 'code-elsewhere' }, say('code-elsewhere'), notes.map(noteView));
  return [...remarks.map(codeRemark), ...callViews(calls, listing), notes.length ? elsewhere : undefined];
}

/**
 * The main calls of an event, to be shown below the code of another.
 *
 * @param {Listing} listing
 * @param {CodeEvent} event
 * @param {string} title
 */
export function mainCalls(listing, event, title) {
  const calls = (event.code?.calls ?? []).filter(({ main }) => main);
  const views = calls.map((call) => callView({ ...call, main: false }, listing));
  return views.length ? [html('div', { class: 'code-head' }, html('h2', { title }, title)), ...views] : [];
}

/**
 * @param {HTMLElement} panel
 * @param {Listing} listing
 * @param {CodeEvent | undefined} event
 * @param {string} title
 * @param {Node[]} [buttons]
 * @param {Node[]} [further] what follows the code of the event
 */
export function showCode(panel, listing, event, title, buttons = [], further = []) {
  const content = [...codeContent(listing, event), ...further];
  const key = ['ran', 'partly', 'skipped'].map((state) => html('span', { class: state }, say(`code-${state}`)));
  panel.replaceChildren(
    html('div', { class: 'code-head' }, html('h2', { title }, title), buttons),
    html('div', { class: 'code-body', tabindex: 0, role: 'group', 'aria-label': title }, content),
    html('div', { class: 'code-key' }, html('b', { role: 'status' }), key),
  );
  const exception = [...panel.querySelectorAll('.of-exception')].at(-1);
  const line = exception ?? panel.querySelector('.code-line.main');
  const call = panel.querySelector('.code-call.main');
  // the methods that a line calls are listed below it
  if (line) revealNote(line, exception ? 0.5 : 0.25);
  else if (call) revealNote(call, 0);
}

/**
 * @param {Element} note
 * @param {number} [position] where it appears in the panel, from 0 for the top to 1 for the bottom
 */
function revealNote(note, position = 0.5) {
  for (let outer = note.parentElement; outer; outer = outer.parentElement) {
    if (outer instanceof HTMLDetailsElement) outer.open = true;
  }
  const body = /** @type {HTMLElement} */ (note.closest('.code-body'));
  body.scrollTop += note.getBoundingClientRect().top - body.getBoundingClientRect().top - body.clientHeight * position;
}

/**
 * Marks the line at which a field got its value in the event that the panel shows, and moves the focus into the panel.
 *
 * @param {HTMLElement} panel
 * @param {string} field a row of the fields, or of the state
 * @param {boolean} isCertain false if an earlier event may have set the value
 */
export function markOrigin(panel, field, isCertain) {
  const notes = [...panel.querySelectorAll('[data-changes]')];
  const note =
    notes.filter((each) => `.${each.getAttribute('data-changes')}`.endsWith(`.${field}`)).at(-1) ??
    notes.filter((each) => isWithinRow(each.getAttribute('data-changes') ?? '', field)).at(-1);
  const name = field.slice(field.indexOf('.') + 1);
  const words = say(isCertain || note ? 'code-changed-here' : 'code-changed-earlier', { field: name });
  panel.querySelector('[role=status]')?.replaceChildren(html('span', {}, words));
  /** @type {HTMLElement} */ (panel.querySelector('.code-body')).focus();
  if (note) {
    (note.closest('.code-line') ?? note).classList.add('origin');
    revealNote(note);
  }
}
