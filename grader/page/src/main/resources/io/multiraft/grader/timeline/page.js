// SPDX-License-Identifier: Apache-2.0
// The page: connects the diagram, the state panel, the filters and the keyboard.

import { callList } from './calls.js';
import { explanation } from './causes.js';
import { html } from './elements.js';
import { bucketOwners, bucketsOfFinding, logComparison, scriptedLogs } from './evidence.js';
import { Groups } from './groups.js';
import { Lanes } from './lanes.js';
import { say } from './messages.js';
import { legend } from './notation.js';
import { PageCode } from './page-code.js';
import { LEVELS, Rows } from './rows.js';
import { Run } from './run.js';
import { Search } from './search.js';
import { showEvent } from './state-panel.js';
import { headline } from './story.js';
import { valueTable } from './values.js';

/** At first, a run with at most this many events shows them all; with at most this many changes, all of these. */
const SHORT_RUN = 28;

const MAX_BUCKET_LANES = 4;
/** Further sentences of a finding are folded. */
const SHOWN_DETAILS = 2;

const byId = (id) => document.getElementById(id);
const readJson = (id) => JSON.parse(byId(id).textContent);

const heading = readJson('heading-data');
const run = new Run(readJson('timeline'));
const chain = explanation(run);
const causes = run.keyEvents.filter((index) => run.events[index].marks?.[0].kind === 'cause');
const hasDiagram = run.events.some((event) => event.kind !== 'end' && event.kind !== 'direct');
const groups = new Groups(run, heading);
const rows = new Rows(run, chain, groups);
const search = new Search(run);
const code = new PageCode(run, hasDiagram ? select : undefined);
let lanes;
let selected;

function select(index, position) {
  if (index === undefined || !run.events[index]) return;
  selected = index;
  rows.show(index);
  lanes.selected = index;
  lanes.layout();
  lanes.reveal(index, position);
  showEvent(byId('panel'), run, index, select);
  byId('panel').prepend(...[logComparison(run, heading, index), bucketOwners(run, heading, index), scriptedLogs(run, heading, index)].filter(Boolean));
  code.showEvent(index);
  byId('marked').querySelectorAll('[data-marked]').forEach((link) => (link.ariaCurrent = String(Number(link.dataset.marked) === index)));
  history.replaceState(null, '', `#event=${index}`);
}

function update() {
  rows.update();
  lanes.layout();
  if (selected !== undefined) lanes.reveal(selected);
}

function setLevel(level) {
  rows.level = level;
  rows.opened.clear();
  byId('level').value = level;
  update();
}

function zoom(factor) {
  lanes.rowHeight = Math.min(40, Math.max(4, Math.round(lanes.rowHeight * factor)));
  lanes.layout();
  if (selected !== undefined) lanes.reveal(selected);
}

function find(step) {
  const matches = search.find(byId('search').value);
  lanes.matches = new Set(matches);
  byId('matches').textContent = byId('search').value ? say('found', { count: matches.length }) : '';
  if (matches.length) select(search.next(selected ?? -1, step));
  else lanes.draw();
}

// ---- heading -----------------------------------------------------------------------------------------------------------

/** A button for each marked event, with the number that its row has in the diagram. */
function showMarkedEvents() {
  const buttons = run.keyEvents.map((index, position) => {
    const title = say('event-of', { actor: run.actorOf(index), words: headline(run, index) });
    return html('button', { 'data-marked': index, title, onclick: () => select(index) }, String(position + 1));
  });
  if (buttons.length) byId('marked').append(`${say('label-marked')} `, ...buttons);
}

/** Where the story points; else the event that has violated the property; else the wrong result; else the last one that the finding is about; else the end. */
function violation() {
  if (run.story) return run.story.focus;
  const end = run.events.at(-1);
  const wrong = run.operations.filter((operation) => operation.problem).at(-1);
  return (end.kind === 'end' ? end.cause : undefined) ?? wrong?.to ?? run.keyEvents.at(-1) ?? run.events.length - 1;
}

function showHeading() {
  const line = (label, content) => (content ? [html('dt', {}, say(`label-${label}`)), html('dd', {}, ...[content].flat())] : []);
  const hasEvents = !heading.hasSchedule;
  const isStoryInTable = !hasDiagram && heading.failed;
  const list = heading.story?.length && !isStoryInTable ? html('ul', { class: hasEvents ? 'events' : 'faults' }, ...heading.story.map((line) => html('li', {}, line))) : undefined;
  const earlier = run.earlierSimulationCount ? say('last-simulation', { count: run.earlierSimulationCount + 1 }) : undefined;
  const test = heading.step ? say('test-and-step', { title: heading.title, step: heading.step }) : heading.title;
  const facts = heading.facts?.split('\n') ?? [];
  const mistake = run.story?.mistake;
  const [title, ...details] = mistake?.sentences ?? facts;
  const sentences = (lines) => (lines.length ? lines.map((each) => html('div', {}, each)) : undefined);
  const shown = [...line('details', sentences(details.slice(0, SHOWN_DETAILS))), ...line('later', mistake && facts[0]), ...line('stuck', run.story?.question), ...line('note', run.listing?.problem)];
  const more = [...line('details', sentences(details.slice(SHOWN_DETAILS))), ...line('later', mistake && sentences(facts.slice(1))), ...line('violated', heading.meaning), ...line('hint', heading.hint), ...line('test', test), ...line(hasEvents ? 'events' : 'faults', list), ...line('note', run.omission), ...line('note', earlier), ...line('replay', heading.replay ? html('code', {}, heading.replay) : undefined)];
  byId('heading').replaceChildren(
    html('h1', { class: heading.failed ? 'failed' : 'passed', title: heading.meaning }, heading.property ?? say(heading.failed ? 'failed' : 'passed'), html('span', { class: 'facts' }, title)),
    html('dl', {}, ...shown),
    html('details', { open: heading.failed && hasDiagram ? undefined : '' }, html('summary', {}, say('more-facts')), html('dl', {}, ...more)),
  );
}

// ---- filters -----------------------------------------------------------------------------------------------------------

function fillFilters() {
  const methods = [...new Set(run.messages.map((message) => message.method))].sort();
  byId('kinds').append(
    ...methods.map((method) =>
      html('label', {}, html('input', { type: 'checkbox', checked: '', onchange: (change) => toggleKind(method, change.target.checked) }), ` ${method}`),
    ),
  );
  const buckets = [...new Set(run.bucketChanges.map((change) => change.bucket))].sort((a, b) => a - b);
  byId('bucket').append(...buckets.map((bucket) => html('option', { value: bucket }, say('bucket', { bucket }))));
  byId('bucket').hidden = buckets.length === 0;
  byId('kinds').parentElement.hidden = methods.length === 0;
}

function toggleKind(method, isShown) {
  if (isShown) rows.hiddenKinds.delete(method);
  else rows.hiddenKinds.add(method);
  update();
}

function toggleLane(lane) {
  if (!rows.hiddenLanes.delete(lane)) rows.hiddenLanes.add(lane);
  update();
}

/** The buckets that the finding names; if there are none, those whose status has changed most often. */
function concernedBuckets() {
  const named = bucketsOfFinding(run, heading);
  const changes = new Map();
  run.bucketChanges.forEach(({ bucket }) => changes.set(bucket, (changes.get(bucket) ?? 0) + 1));
  const known = [...new Set(named)].filter((bucket) => changes.has(bucket));
  return (known.length ? known : [...changes.keys()].sort((a, b) => changes.get(b) - changes.get(a))).slice(0, MAX_BUCKET_LANES);
}

// ---- keyboard ----------------------------------------------------------------------------------------------------------

const KEYS = {
  ArrowDown: () => select(rows.neighbour(selected, 1)),
  ArrowUp: () => select(rows.neighbour(selected, -1)),
  ArrowRight: () => select(run.neighbour(selected, 1)),
  ArrowLeft: () => select(run.neighbour(selected, -1)),
  c: () => select(run.events[selected].cause),
  v: () => select(violation()),
  o: () => code.toggle(),
  n: () => find(1),
  N: () => find(-1),
  '+': () => zoom(1.25),
  '-': () => zoom(0.8),
  1: () => setLevel('causes'),
  2: () => setLevel('changes'),
  3: () => setLevel('everything'),
  '/': () => byId('search').focus(),
  '?': () => byId('help').toggleAttribute('open'),
};

function onKey(press) {
  if (press.ctrlKey || press.metaKey || press.altKey) return;
  if (press.target.matches?.('input[type=search], select')) {
    if (press.key === 'Enter') find(press.shiftKey ? -1 : 1);
    if (press.key === 'Escape') press.target.blur();
    return;
  }
  if (['ArrowUp', 'ArrowDown'].includes(press.key) && press.target.closest?.('#code')) return; // these scroll the code
  if (press.key === 'Escape') byId('diagram').focus();
  if (KEYS[press.key] && selected !== undefined) {
    press.preventDefault();
    KEYS[press.key]();
  }
}

// ---- start -------------------------------------------------------------------------------------------------------------

function openAddress() {
  const match = /event=(\d+)/.exec(location.hash);
  const target = match && run.events[Number(match[1])] ? Number(match[1]) : undefined;
  if (target !== undefined && target !== selected) select(target);
  return target !== undefined;
}

showHeading();
if (!hasDiagram) {
  document.body.classList.add('empty');
  byId('values').append(valueTable(heading), callList(run, heading.failed));
  code.connectCalls();
} else {
  const eventful = run.events.filter((event, index) => run.isEventful(index)).length;
  rows.level = LEVELS[run.story?.isComplete ? 0 : run.events.length <= SHORT_RUN && run.showsSteps ? 2 : eventful <= SHORT_RUN || run.keyEvents.length === 0 ? 1 : 0];
  byId('level').value = rows.level;
  rows.update();
  lanes = new Lanes(run, rows, chain, byId('lanes'), byId('diagram'), {
    select,
    open: (fold) => (rows.open(fold), lanes.layout()),
    toggle: toggleLane,
    toggleGroup: (group) => {
      groups.toggle(group);
      update();
      byId('lanes').querySelector(`[data-group="${group}"]`)?.focus();
    },
    headline: (index) => headline(run, index),
    numberOf: (index) => run.keyEvents.indexOf(index) + 1,
  }, { rowHeight: 30, timeWidth: 54, networkWidth: 16 });
  lanes.buckets = concernedBuckets();
  fillFilters();
  showMarkedEvents();
  byId('legend').append(...legend(['roles', 'faults', 'log', 'sessions', 'buckets', 'changes']));
  byId('level').addEventListener('change', (change) => setLevel(change.target.value));
  byId('bucket').addEventListener('change', (change) => {
    rows.bucket = change.target.value;
    lanes.buckets = rows.bucket === '' ? concernedBuckets() : [Number(rows.bucket)];
    update();
  });
  byId('search').addEventListener('search', () => find(1));
  byId('zoom-in').addEventListener('click', () => zoom(1.25));
  byId('zoom-out').addEventListener('click', () => zoom(0.8));
  document.addEventListener('keydown', onKey);
  addEventListener('hashchange', openAddress);
  byId('diagram').scrollTop = byId('diagram').scrollHeight; // if there is room, the end of the run is visible, too
  if (!openAddress()) select(run.story?.focus ?? causes[0] ?? violation(), causes.length ? 0.3 : 0.6);
}
document.body.dataset.ready = 'true';
