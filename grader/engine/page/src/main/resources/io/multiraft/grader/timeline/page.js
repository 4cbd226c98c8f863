// SPDX-License-Identifier: Apache-2.0
// The page: connects the diagram, the state panel, the filters and the keyboard.

import { PageAddress } from './address.js';
import { callList } from './calls.js';
import { explanation } from './causes.js';
import { html } from './elements.js';
import { bucketOwners, bucketsOfFinding, logComparison, scriptedLogs } from './evidence.js';
import { Groups } from './groups.js';
import { widthOf } from './labels.js';
import { Lanes } from './lanes.js';
import { closeMenu, connectMenus } from './menus.js';
import { say } from './messages.js';
import { legend } from './notation.js';
import { wrongResultSection } from './operations.js';
import { PageCode } from './page-code.js';
import { LEVELS, Rows } from './rows.js';
import { Run } from './run.js';
import { Search } from './search.js';
import { showEvent } from './state-panel.js';
import { headline } from './story.js';
import { Subjects } from './subjects.js';
import { valueTable } from './values.js';

/** At first, a run with at most this many events shows them all; with at most this many changes, all of these. */
const SHORT_RUN = 28;

const MAX_BUCKET_LANES = 4;
/** Further sentences of a finding are folded. */
const SHOWN_DETAILS = 2;
/** So is the middle of a sentence with more characters than this. */
const SHOWN_CHARACTERS = 320;
/** A first sentence that is narrower than this, in pixels, often only sets the scene, so the headline has the next one, too. */
const MIN_HEADLINE_WIDTH = 450;

const byId = (id) => document.getElementById(id);
const readJson = (id) => JSON.parse(byId(id).textContent);

const heading = readJson('heading-data');
const run = new Run(readJson('timeline'));
const chain = explanation(run);
const hasDiagram = run.events.some((event) => event.kind !== 'end' && event.kind !== 'direct');
const groups = new Groups(run, heading);
const rows = new Rows(run, chain, groups);
const search = new Search(run);
const subjects = new Subjects(run);
const address = new PageAddress(run);
const code = new PageCode(run, select);
const firstLevel = chooseLevel();
const firstGroups = new Set(groups.opened);
const namedSubject = subjects.namedIn(heading)[0];
let lanes;
let selected;
let subject; // the key or bucket that the reader follows
let levelWithoutSubject = firstLevel;

function chooseLevel() {
  const eventful = run.events.filter((event, index) => run.isEventful(index)).length;
  return LEVELS[run.story?.isComplete ? 0 : run.events.length <= SHORT_RUN && run.showsSteps ? 2 : eventful <= SHORT_RUN || run.keyEvents.length === 0 ? 1 : 0];
}

/**
 * Shows an event, or a call of a test without a network.
 * @param how the kind of `step` that leads there (see `PageAddress`), its `position` in the diagram, a `note`, and
 *   `keepsPanel` if the reader has clicked in the panel, which then stays where it is scrolled to
 */
function select(index, { step, position, note, keepsPanel } = {}) {
  if (index === undefined || !run.events[index]) return;
  selected = index;
  if (hasDiagram) rows.show(index, step === 'load' || step === 'filter');
  writeAddress(step);
  if (!hasDiagram) return code.showCall(index);
  lanes.selected = index;
  lanes.layout();
  lanes.reveal(index, position);
  const isAboutResult = run.keyEvents.includes(index) || run.operationAt(index) || run.events[index].kind === 'end';
  const tables = [isAboutResult && wrongResultSection(run, index, (row) => select(row, { keepsPanel: true })), logComparison(run, heading, index), bucketOwners(run, heading, index, subject?.bucket), scriptedLogs(run, heading, index)];
  showEvent(byId('panel'), run, index, select, { tables: tables.filter(Boolean), subject: subject ?? namedSubject, note });
  if (step !== 'arrow' && !keepsPanel) byId('panel').scrollTop = 0; // with the arrow keys, a reader can watch one field
  code.showEvent(index);
  byId('marked').querySelectorAll('[data-marked]').forEach((link) => (link.ariaCurrent = String(Number(link.dataset.marked) === index)));
  showMatches();
}

function writeAddress(step) {
  const toggledGroups = [...new Set(groups.groupOf)].filter((group) => groups.opened.has(group) !== firstGroups.has(group));
  const filters = {
    show: rows.level === firstLevel ? undefined : rows.level,
    follow: subject?.id,
    without: [...rows.hiddenKinds].join(' '),
    hide: [...rows.hiddenLanes].join(' '),
    groups: toggledGroups.join(' '),
    folded: byId('heading').classList.contains('folded') ? '1' : undefined,
  };
  address.write(selected, filters, step);
}

function update() {
  writeAddress('filter');
  rows.update();
  lanes.layout();
  lanes.reveal(selected);
}

/** Changes the level and the subject. The caller selects an event afterwards. */
function setFilters(level, newSubject) {
  if (level !== rows.level || newSubject !== subject) rows.opened.clear();
  subject = newSubject;
  if (!subject) levelWithoutSubject = level;
  rows.level = level;
  rows.followed = subject && subjects.eventsOf(subject);
  lanes.buckets = subject?.bucket === undefined ? concernedBuckets() : [subject.bucket];
  byId('level').value = level;
  byId('follow').value = subject?.id ?? '';
  rows.update();
}

/** Hides the kinds of messages and the lanes that an address names, and opens or closes its groups. */
function setHidden({ hiddenKinds, hiddenLanes, toggledGroups }) {
  rows.hiddenKinds = new Set(hiddenKinds.filter((kind) => run.messages.some(({ method }) => method === kind)));
  rows.hiddenLanes = new Set(hiddenLanes.filter((lane) => run.lanes[lane]));
  groups.opened = new Set(firstGroups);
  toggledGroups.forEach((group) => groups.toggle(group));
  showHiddenKinds();
}

function setLevel(level) {
  setFilters(level, subject);
  select(selected, { step: 'filter' });
}

/** Shows all that touches a key or bucket, and stays as close to the selected event as possible. */
function follow(id) {
  const newSubject = subjects.find(id);
  setFilters(newSubject ? (subject ? rows.level : 'everything') : levelWithoutSubject, newSubject);
  const nearest = subject && rows.isFolded(selected) ? (rows.neighbour(selected, -1) ?? rows.neighbour(selected, 1)) : undefined;
  select(nearest ?? selected, { step: 'filter' });
}

function zoom(factor) {
  lanes.rowHeight = Math.min(40, Math.max(4, Math.round(lanes.rowHeight * factor)));
  lanes.layout();
  lanes.reveal(selected);
}

// ---- search ------------------------------------------------------------------------------------------------------------

function markMatches() {
  lanes.matches = new Set(search.find(byId('search').value));
  lanes.draw();
  showMatches();
}

function showMatches() {
  const count = search.matches.length;
  const number = search.matches.indexOf(selected) + 1;
  byId('matches').textContent = byId('search').value.trim() ? say(number ? 'match' : 'found', { number, count }) : '';
  byId('match-buttons').hidden = count === 0;
}

function find(direction) {
  select(search.next(selected, direction), { step: 'search' });
}

// ---- heading -----------------------------------------------------------------------------------------------------------

/**
 * Marked events have letters, because the events in the heading and in the report have numbers. AA follows Z.
 * @param {number} position
 * @returns {string}
 */
function letterAt(position) {
  const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';
  return (position < letters.length ? '' : letterAt(Math.floor(position / letters.length) - 1)) + letters[position % letters.length];
}

/** A button for each marked event, with the letter that its row has in the diagram. */
function showMarkedEvents() {
  const buttons = run.keyEvents.map((index, position) => {
    const title = say('event-of', { actor: run.actorOf(index), words: headline(run, index) });
    return html('button', { 'data-marked': index, title, onclick: () => select(index) }, letterAt(position));
  });
  if (buttons.length) byId('marked').append(`${say('label-marked')} `, ...buttons);
}

/** Leaves only the headline, so that the diagram has room. */
function foldHeading(isFolded) {
  byId('heading').classList.toggle('folded', isFolded);
  byId('fold-heading').ariaExpanded = String(!isFolded);
}

function toggleHeading() {
  foldHeading(!byId('heading').classList.contains('folded'));
  writeAddress('filter');
  keepSelectionInSight();
}

/** The heading takes its room from the diagram. */
function keepSelectionInSight() {
  lanes?.layout();
  lanes?.reveal(selected);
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
  const isBrief = facts.length > 1 && widthOf(facts[0], '14px sans-serif') < MIN_HEADLINE_WIDTH;
  const [title, ...details] = mistake?.sentences ?? (isBrief ? [facts.slice(0, 2).join(' '), ...facts.slice(2)] : facts);
  const short = (text) => (text?.length > SHOWN_CHARACTERS ? `${[...text].slice(0, SHOWN_CHARACTERS / 2).join('')} … ${[...text].slice(-SHOWN_CHARACTERS / 2).join('')}` : text);
  const isCut = [title, ...details.slice(0, SHOWN_DETAILS), facts[0]].some((text) => short(text) !== text);
  const sentences = (lines) => (lines.length ? lines.map((each) => html('div', {}, each)) : undefined);
  const shown = [...line('details', sentences(details.slice(0, SHOWN_DETAILS).map(short))), ...line('later', mistake && short(facts[0])), ...line('stuck', sentences(run.story?.question?.split('\n') ?? [])), ...line('note', run.listing?.problem), ...line('note', run.omission)];
  const rules = hasDiagram ? (heading.evidence?.rules ?? []) : []; // otherwise, the table of values has them
  const violated = rules.length ? rules.flatMap((rule, position) => line(position ? 'or-rule' : 'rule', rule)) : line('violated', heading.meaning);
  const hasMoreDetails = isCut || details.length > SHOWN_DETAILS || (mistake && facts.length > 1);
  const more = [...line('details', sentences(isCut ? [title, ...details] : details.slice(SHOWN_DETAILS))), ...line('later', mistake && sentences(facts.slice(isCut ? 0 : 1))), ...violated, ...line('hint', heading.hint), ...line('test', test), ...line(hasEvents ? 'events' : 'faults', list), ...line('note', earlier), ...line('replay', heading.replay ? html('code', {}, heading.replay) : undefined)];
  byId('heading').replaceChildren(
    html('button', { id: 'fold-heading', hidden: hasDiagram ? undefined : '', title: `${say('fold-heading')} (h)`, 'aria-label': say('fold-heading'), onclick: toggleHeading }),
    html('h1', { class: heading.failed ? 'failed' : 'passed', title: heading.meaning }, heading.property ?? say(heading.failed ? 'failed' : 'passed'), html('span', { class: 'facts' }, short(title))),
    html('dl', {}, ...shown),
    html('details', { open: heading.failed && hasDiagram ? undefined : '' }, html('summary', {}, say(hasMoreDetails ? 'more-details' : 'more-facts')), html('dl', {}, ...more)),
  );
}

// ---- filters -----------------------------------------------------------------------------------------------------------

function fillFilters() {
  const methods = [...new Set(run.messages.map((message) => message.method))].sort();
  byId('kinds').append(
    ...methods.map((method) =>
      html('label', {}, html('input', { type: 'checkbox', value: method, onchange: (change) => toggleKind(method, change.target.checked) }), ` ${method}`),
    ),
  );
  byId('follow').append(...subjects.options(heading));
  byId('follow').parentElement.hidden = byId('follow').length === 1;
  byId('kinds').parentElement.hidden = methods.length === 0;
}

function toggleKind(method, isShown) {
  if (isShown) rows.hiddenKinds.delete(method);
  else rows.hiddenKinds.add(method);
  showHiddenKinds();
  update();
}

function showHiddenKinds() {
  byId('kinds').querySelectorAll('input').forEach((box) => (box.checked = !rows.hiddenKinds.has(box.value)));
  byId('hidden-kinds').textContent = rows.hiddenKinds.size ? say('hidden-kinds', { count: rows.hiddenKinds.size }) : '';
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
  ArrowDown: () => select(rows.neighbour(selected, 1), { step: 'arrow' }),
  ArrowUp: () => select(rows.neighbour(selected, -1), { step: 'arrow' }),
  ArrowRight: () => select(run.neighbour(selected, 1), { step: 'arrow' }),
  ArrowLeft: () => select(run.neighbour(selected, -1), { step: 'arrow' }),
  c: () => select(run.events[selected].cause),
  v: () => select(run.focus),
  h: toggleHeading,
  o: () => code.toggle(),
  n: () => find(1),
  N: () => find(-1),
  '+': () => zoom(1.25),
  '-': () => zoom(0.8),
  1: () => setLevel('causes'),
  2: () => setLevel('changes'),
  3: () => setLevel('everything'),
  '/': () => byId('search').select(),
  '?': () => byId('help').toggleAttribute('open'),
};

/** Closes a menu, or else ends the search. Afterwards, the keys move in the diagram again. */
function escape(target) {
  if (closeMenu()) return;
  if (target === byId('search') || target === byId('diagram')) {
    byId('search').value = '';
    markMatches();
  }
  byId('diagram').focus();
}

function onKey(press) {
  if (press.ctrlKey || press.metaKey || press.altKey || press.isComposing) return;
  if (press.key === 'Escape') {
    press.preventDefault();
    escape(press.target);
  } else if (press.target === byId('search')) {
    if (press.key === 'Enter') find(press.shiftKey ? -1 : 1);
  } else if (KEYS[press.key] && !(press.key.startsWith('Arrow') && press.target.matches?.('select'))) {
    if (['ArrowUp', 'ArrowDown'].includes(press.key) && press.target.closest?.('#code')) return; // these scroll the code
    press.preventDefault();
    KEYS[press.key]();
  }
}

// ---- start -------------------------------------------------------------------------------------------------------------

function openAddress() {
  const place = address.read();
  foldHeading(place.isFolded);
  if (hasDiagram) {
    setHidden(place);
    setFilters(LEVELS.includes(place.level) ? place.level : firstLevel, subjects.find(place.subject));
  }
  const note = place.missing === undefined ? undefined : say('no-such-event', { event: place.missing });
  select(place.event ?? run.focus, { step: 'load', position: run.focus < run.keyEvents.at(-1) ? 0.4 : 0.6, note });
}

/** A list takes the arrow keys while it has the focus, so one that was opened with the mouse gives the focus back. */
function connectList(list, onChoice) {
  let usesMouse = false;
  list.addEventListener('pointerdown', () => (usesMouse = true));
  list.addEventListener('blur', () => (usesMouse = false));
  list.addEventListener('change', () => {
    onChoice(list.value);
    if (usesMouse) byId('diagram').focus();
  });
}

function connectDiagram() {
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
    letterOf: (index) => (run.keyEvents.includes(index) ? letterAt(run.keyEvents.indexOf(index)) : undefined),
  }, { rowHeight: 28, timeWidth: 54, networkWidth: 16 });
  fillFilters();
  showMarkedEvents();
  connectMenus();
  byId('legend').append(...legend(['roles', 'faults', 'log', 'sessions', 'buckets', 'changes']));
  connectList(byId('level'), setLevel);
  connectList(byId('follow'), follow);
  byId('search').addEventListener('input', markMatches);
  byId('previous-match').addEventListener('click', () => find(-1));
  byId('next-match').addEventListener('click', () => find(1));
  byId('zoom-in').addEventListener('click', () => zoom(1.25));
  byId('zoom-out').addEventListener('click', () => zoom(0.8));
  byId('heading').addEventListener('toggle', keepSelectionInSight, { capture: true });
  document.addEventListener('keydown', onKey);
  setFilters(firstLevel, undefined);
  lanes.layout();
  byId('diagram').scrollTop = byId('diagram').scrollHeight; // if there is room, the end of the run is visible, too
}

showHeading();
if (hasDiagram) {
  connectDiagram();
} else {
  document.body.classList.add('empty');
  byId('values').append(valueTable(heading), callList(run, heading.failed));
  code.connectCalls();
}
addEventListener('popstate', openAddress);
openAddress();
document.body.dataset.ready = 'true';
