// SPDX-License-Identifier: Apache-2.0
// Draws the actions of the run and their effects with the diagram of the failure page.

import { part } from '../pageserver/redraw.js';
import { widthOf } from '../timeline/labels.js';
import { Lanes } from '../timeline/lanes.js';
import { say } from '../timeline/messages.js';
import { Rows } from '../timeline/rows.js';
import { Run } from '../timeline/run.js';
import { lastAction } from './texts.js';

/**
 * @typedef {{
 *   node: string,
 *   kind: string,
 *   text: string,
 *   event: number,
 *   arrival: ?{from: string, method: string, sent: number},
 * }} Effect
 * @typedef {{
 *   kind: string,
 *   name: string,
 *   number: number,
 *   count: number,
 *   node: string,
 *   marks: {kind: string}[],
 *   lane?: number,
 *   shade?: string,
 *   state?: {role: ?string},
 * }} Row
 * @typedef {import('./texts.js').View} View
 */

const SIZES = { rowHeight: 17, timeWidth: 0, networkWidth: 4 };
const LANE_WIDTH = 15;
const TEXT_MARGIN = 24;

/** The lanes take at most this share of the width. */
const MAX_LANE_SHARE = 0.45;

/** In a system with more nodes, only those have a lane that have done something. */
const MAX_IDLE_LANES = 5;

/** Earlier actions are listed only with the effects that change a lane. */
const ACTIONS_WITH_EFFECTS = 60;

/** @type {Record<string, ?string>} the role that a server has after an effect of each kind */
const ROLES = { candidate: 'candidate', leader: 'leader', follower: 'follower', restart: 'follower', crash: null };

const BOLD = ['action', 'value', 'result', 'discard', 'leader', 'decision'];

const words = new Intl.Segmenter(undefined, { granularity: 'word' });

/** A run whose rows bring their own words. */
class DescribedRun extends Run {
  /** @param {number} index */
  outcome(index) {
    return BOLD.includes(this.events[index].marks[0].kind) ? this.events[index].name : '';
  }

  /** @param {number} index */
  trigger(index) {
    return this.outcome(index) ? '' : this.events[index].name;
  }

  resultOf() {
    return '';
  }

  timeText() {
    return '';
  }
}

/**
 * @param {string} text
 * @param {(line: string) => boolean} fits
 */
function wrapped(text, fits) {
  if (fits(text)) return [text];
  const lines = [''];
  const pieces = text
    .split(/(?<= )/)
    .flatMap((word) => (/\p{sc=Han}/u.test(word) ? [...words.segment(word)].map(({ segment }) => segment) : [word]));
  for (const piece of pieces) {
    if (lines.at(-1) && !fits(lines.at(-1) + piece.trimEnd())) lines.push('');
    lines[lines.length - 1] += piece;
  }
  return lines.map((line) => line.trimEnd());
}

/** Collects the rows of the diagram, its arrows, and the times in which a server is down. */
class HistoryRows {
  /** @type {Row[]} */
  events = [];
  /** @type {object[]} */
  messages = [];
  /** @type {{lane?: number, kind: string, text: string, from: number, to?: number}[]} */
  bands = [];

  /**
   * @param {import('./cards.js').SimNode[]} nodes those with a lane
   * @param {(line: string, kind: string) => boolean} fits
   * @param {number} performed how many actions are not undone
   */
  constructor(nodes, fits, performed) {
    this.laneOf = new Map(nodes.map(({ name }, lane) => [name, lane]));
    this.fits = fits;
    this.performed = performed;
  }

  /**
   * @param {string} text
   * @param {number} count the number of the action
   * @param {number} eventsBefore
   */
  addHeading(text, count, eventsBefore) {
    const kind = count > this.performed ? 'undone' : 'action';
    const event = eventsBefore + 0.5; // a heading stands between two events
    this.add({ node: '', kind, text, event, arrival: null }, count, count === this.performed ? 'selected' : 'folded');
  }

  /**
   * @param {Effect} effect
   * @param {number} count the number of its action
   * @param {string} [shade]
   */
  add(effect, count, shade) {
    const { node, kind, text, event: number } = effect;
    const lane = this.laneOf.get(node);
    this.#addArrow(effect);
    if (kind === 'crash') {
      this.bands.push({ lane, kind, text, from: this.events.length });
    } else if (kind === 'restart') {
      for (const band of this.bands) {
        if (band.lane === lane) band.to ??= this.events.length;
      }
    }
    const [first, ...further] = wrapped(text, (line) => this.fits(`${node}    ${line}`, kind));
    const row = { kind: 'step', name: first, number, node, count, shade, marks: [{ kind }] };
    const state = kind in ROLES ? { role: ROLES[kind] } : undefined;
    this.events.push(lane === undefined ? row : { ...row, kind: 'message', lane, state });
    for (const line of further) this.events.push({ ...row, name: `    ${line}` });
  }

  /**
   * The first row of an event gets an arrow from the last row before its message was sent.
   *
   * @param {Effect} effect
   */
  #addArrow({ node, event, arrival }) {
    const { events, laneOf } = this;
    if (!arrival || !laneOf.has(arrival.from) || events.at(-1)?.number === event) return;
    let sent = Math.max(0, events.length - 1);
    while (sent > 0 && (events[sent].number > arrival.sent || events[sent].marks[0].kind === 'remark')) sent--;
    this.messages.push({
      event: sent,
      from: laneOf.get(arrival.from),
      to: laneOf.get(node),
      method: arrival.method,
      fields: { entries: true },
      handlingEvents: [events.length],
    });
  }
}

/**
 * The data of the diagram, in the format of the Java record `Timeline`.
 *
 * @param {View} view
 * @param {import('./cards.js').SimNode[]} nodes those with a lane
 * @param {(line: string, kind: string) => boolean} fits
 */
function timelineOf({ actions, position, task }, nodes, fits) {
  const { steps, origin } = position;
  const rows = new HistoryRows(nodes, fits, lastAction(position));
  const { events, messages, bands } = rows;
  for (const effect of origin?.before ?? []) rows.add(effect, 0);
  const start = events.length;
  rows.addHeading(say(origin ? 'taken-over' : 'start'), 0, events.at(-1)?.number ?? 0);
  const shortened = steps.length - ACTIONS_WITH_EFFECTS;
  for (const [index, { description }] of actions.entries()) {
    const step = steps[index];
    if (index === shortened && index > 0) {
      const text = say('only-roles', { count: shortened });
      rows.add({ node: '', kind: 'remark', text, event: step.event, arrival: null }, index);
    }
    rows.addHeading(`${index + 1}. ${description}`, index + 1, step?.event ?? Infinity);
    if (!step) continue;
    const compared = task?.difference?.step === index ? task.difference.faulty : [];
    for (const [place, effect] of step.effects.entries()) {
      if (index >= shortened) rows.add(effect, index + 1, compared[place]?.differs ? 'end' : undefined);
      else if (effect.kind in ROLES) rows.add({ ...effect, arrival: null }, index + 1);
    }
  }
  const lanesOfNodes = nodes.map(({ name, server }) => ({ name, role: server ? 'server' : 'client' }));
  const run = new DescribedRun({ lanes: lanesOfNodes, events, messages, bands });
  for (const [lane, { firstRole }] of nodes.entries()) {
    run.roles[lane] = [...run.roles[lane], { event: start, role: firstRole }].sort((a, b) => a.event - b.event);
  }
  return run;
}

/** @type {any} the diagram, whose module has no types */
let lanes;

/**
 * @param {View} view
 * @param {(count: number) => void} goTo undoes or redoes actions, so that this many remain
 * @param {(event: number, node: string) => void} showCode
 */
export function drawHistory(view, goTo, showCode) {
  const scroller = part('diagram');
  const font = `11.5px ${getComputedStyle(scroller).fontFamily}`;
  const { nodes: all, steps, origin } = view.position;
  const effects = [...(origin?.before ?? []), ...steps.flatMap((step) => step.effects)];
  const active = new Set(effects.flatMap(({ node, arrival }) => [node, arrival?.from]));
  const nodes = all.filter(({ name }) => all.length <= MAX_IDLE_LANES || active.has(name));
  const share = Math.min(MAX_LANE_SHARE, (Math.max(nodes.length, MAX_IDLE_LANES) * LANE_WIDTH) / scroller.clientWidth);
  const run = timelineOf(
    view,
    nodes,
    (line, kind) =>
      widthOf(line, BOLD.includes(kind) ? `600 ${font}` : font) < scroller.clientWidth * (1 - share) - TEXT_MARGIN,
  );
  const rows = new Rows(run, new Set());
  const toggle = (/** @type {number} */ lane) => {
    if (!lanes.rows.hiddenLanes.delete(lane)) lanes.rows.hiddenLanes.add(lane);
    lanes.rows.update();
    lanes.layout();
  };
  const select = (/** @type {number} */ row) => {
    const { node, number, count } = lanes.run.events[row];
    if (node && !view.task) showCode(number, node);
    else goTo(count);
  };
  const actions = { select, toggle, open: () => [...lanes.rows.hiddenLanes].forEach(toggle) };
  lanes ??= new Lanes(run, rows, new Set(), part('lanes'), scroller, actions, SIZES);
  Object.assign(lanes, { run, rows, share, selected: undefined }).layout();
  const shown = run.events.filter((/** @type {Row} */ row) => row.count <= lastAction(view.position)).length;
  const difference = run.events.findIndex((/** @type {Row} */ row) => row.shade === 'end');
  scroller.scrollTop = Math.min(
    (shown + 1) * SIZES.rowHeight - scroller.clientHeight,
    difference < 0 ? Infinity : difference * SIZES.rowHeight - scroller.clientHeight / 3,
  );
  lanes.draw();
}

/**
 * Marks the first row of the event whose code is shown. An event without main effects has no row.
 *
 * @param {{number: number, node: string} | undefined} event
 */
export function markInHistory(event) {
  const row = lanes.run.events.findIndex((/** @type {Row} */ { number, node }) => {
    return number === event?.number && node === event.node;
  });
  lanes.selected = row < 0 ? undefined : row;
  if (row >= 0) lanes.reveal(row);
  lanes.draw();
}
