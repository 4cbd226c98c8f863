// SPDX-License-Identifier: Apache-2.0
// Draws the actions of the run and their effects with the diagram of the failure page.

import { part } from '../pageserver/redraw.js';
import { widthOf } from '../timeline/labels.js';
import { Lanes } from '../timeline/lanes.js';
import { say } from '../timeline/messages.js';
import { Rows } from '../timeline/rows.js';
import { Run } from '../timeline/run.js';
import { explained } from './controls.js';

/**
 * @typedef {{node: string, kind: string, text: string, event: number, arrival: ?{from: string, method: string, sent: number}}} Effect
 * @typedef {{kind: string, name: string, number: number, count: number, node: string, marks: {kind: string}[], lane?: number, shade?: string, state?: {role: ?string}}} Row
 * @typedef {import('./texts.js').View} View
 */

const SIZES = { rowHeight: 17, timeWidth: 0, networkWidth: 4 };
const LANE_WIDTH = 15;

/** In a system with more nodes, only those have a lane that have done something. */
const MAX_IDLE_LANES = 5;

/** Earlier actions are listed without their effects. */
const ACTIONS_WITH_EFFECTS = 60;

/** @type {Record<string, ?string>} the role that a server has after an effect of each kind */
const ROLES = { candidate: 'candidate', leader: 'leader', follower: 'follower', restart: 'follower', crash: null };

const BOLD = ['action', 'value', 'result', 'discard', 'leader', 'decision'];

const words = new Intl.Segmenter(undefined, { granularity: 'word' });

/** A run whose rows bring their own words. */
class ToldRun extends Run {
  /** @param {number} index */
  outcome(index) {
    return BOLD.includes(this.events[index].marks[0].kind) ? this.events[index].name : '';
  }

  /** @param {number} index */
  trigger(index) {
    return this.outcome(index) ? '' : this.events[index].name;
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

/**
 * The data of the diagram, in the format of the Java record `Timeline`.
 *
 * @param {View} view
 * @param {import('./cards.js').SimNode[]} nodes those with a lane
 * @param {(line: string, kind: string) => boolean} fits
 */
function timelineOf({ actions, position: { steps, origin }, task }, nodes, fits) {
  const laneOf = new Map(nodes.map(({ name }, lane) => [name, lane]));
  /** @type {Row[]} */
  const events = [];
  /** @type {object[]} */
  const messages = [];
  /** @type {{lane?: number, kind: string, text: string, from: number, to?: number}[]} */
  const bands = [];
  const add = (
    /** @type {Effect} */ { node, kind, text, event: number, arrival },
    /** @type {number} */ count,
    /** @type {string | undefined} */ shade,
  ) => {
    const [lane, row] = [laneOf.get(node), events.length];
    if (arrival && laneOf.has(arrival.from) && events.at(-1)?.number !== number) {
      let sent = Math.max(0, row - 1);
      while (sent > 0 && (events[sent].number > arrival.sent || events[sent].marks[0].kind === 'remark')) sent--;
      messages.push({
        event: sent,
        from: laneOf.get(arrival.from),
        to: lane,
        method: arrival.method,
        fields: { entries: true },
        handlingEvents: [row],
      });
    }
    if (kind === 'crash') bands.push({ lane, kind, text, from: row });
    if (kind === 'restart') bands.filter((band) => band.lane === lane).forEach((band) => (band.to ??= row));
    wrapped(text, (line) => fits(`${node}    ${line}`, kind)).forEach((line, at) => {
      const dot =
        at === 0 && lane !== undefined
          ? { kind: 'message', lane, state: kind in ROLES ? { role: ROLES[kind] } : undefined }
          : { kind: 'step' };
      events.push({ ...dot, name: at ? `    ${line}` : line, number, node, count, shade, marks: [{ kind }] });
    });
  };
  const heading = (/** @type {string} */ text, /** @type {number} */ count, /** @type {number} */ event) =>
    add(
      { node: '', kind: count > steps.length ? 'undone' : 'action', text, event: event + 0.5, arrival: null },
      count,
      count === steps.length ? 'selected' : 'folded',
    );
  origin?.before.forEach((effect) => add(effect, 0, undefined));
  const start = events.length;
  heading(say(origin ? 'taken-over' : 'start'), 0, events.at(-1)?.number ?? 0);
  actions.forEach(({ text }, index) => {
    heading(`${index + 1}. ${explained(text)}`, index + 1, steps[index]?.event ?? Infinity);
    const rows = task?.difference?.step === index ? task.difference.faulty : [];
    if (index >= steps.length - ACTIONS_WITH_EFFECTS)
      steps[index]?.effects.forEach((effect, at) => add(effect, index + 1, rows[at]?.differs ? 'end' : undefined));
  });
  const run = new ToldRun({
    lanes: nodes.map(({ name, server }) => ({ name, role: server ? 'server' : 'client' })),
    events,
    messages,
    bands,
  });
  nodes.forEach(
    ({ firstRole }, lane) =>
      (run.roles[lane] = [...run.roles[lane], { event: start, role: firstRole }].sort((a, b) => a.event - b.event)),
  );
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
  const active = new Set(
    [...(origin?.before ?? []), ...steps.flatMap(({ effects }) => effects)].flatMap(({ node, arrival }) => [
      node,
      arrival?.from,
    ]),
  );
  const nodes = all.filter(({ name }) => all.length <= MAX_IDLE_LANES || active.has(name));
  const share = Math.min(0.45, (Math.max(nodes.length, MAX_IDLE_LANES) * LANE_WIDTH) / scroller.clientWidth);
  const run = timelineOf(
    view,
    nodes,
    (line, kind) => widthOf(line, BOLD.includes(kind) ? `600 ${font}` : font) < scroller.clientWidth * (1 - share) - 24,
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
  const shown = run.events.filter((/** @type {Row} */ row) => row.count <= view.position.steps.length).length;
  const difference = run.events.findIndex((/** @type {Row} */ row) => row.shade === 'end');
  scroller.scrollTop = Math.min(
    (shown + 1) * SIZES.rowHeight - scroller.clientHeight,
    difference < 0 ? Infinity : difference * SIZES.rowHeight - scroller.clientHeight / 3,
  );
  lanes.draw();
}

/**
 * Marks the first row of the event whose code is shown. A routine event has no row.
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
