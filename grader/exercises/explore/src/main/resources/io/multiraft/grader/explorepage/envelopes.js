// SPDX-License-Identifier: Apache-2.0
// Draws each message in flight as an envelope, finds a free place for it near its link, and moves it.

import { html, svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';
import { disabledIf, lineButton, menuButton } from './controls.js';
import { identityOf, messageAction } from './input.js';
import { edgeOf } from './links.js';

/**
 * @typedef {{topic: string, title: string, detail: string, refusal: boolean}} Label
 * @typedef {{
 *   id: number,
 *   from: string,
 *   to: string,
 *   reply: boolean,
 *   label: Label,
 *   text: string,
 *   selector: string,
 *   held: boolean,
 *   ineffective: boolean,
 *   late: boolean,
 * }} Message
 * @typedef {import('./links.js').Box} Box
 * @typedef {import('./links.js').Point} Point
 */

export const FLIGHT_MILLIS = 320;

/** The distance between the places that are tried, and the room that an arrow needs beside a card; in pixels. */
const GRID = 8;
const MARGIN = 16;

/** The room between two envelopes, and between an envelope and the edge of the picture; in pixels. */
const ENVELOPE_GAP = 5;
const EDGE_GAP = 2;

/** The best place is at this share of the way to the receiver, and this many pixels to the right of the link. */
const BEST_SHARE = 0.42;
const BEST_OFFSET = 2;

/** What a pixel costs beside the link, and beyond its ends, if a pixel along the link costs 1. */
const COST_BESIDE = 2.5;
const COST_BEYOND = 12;

const KEYS = { drop: 'x', duplicate: 'd', hold: 'o' };

/** @param {boolean} isBucket */
export function icon(isBucket) {
  const d = isBucket ? 'M2,5h14l-2,9h-10zM4,5a5,4.5 0 0 1 10,0' : 'M1,2h16v11h-16zM1,2l8,6.5l8,-6.5';
  return svg('svg', { class: 'icon', viewBox: '0 0 18 15', 'aria-hidden': 'true' }, svg('path', { d }));
}

/** @param {Message} message */
export function classesOf({ label, reply, held, ineffective }) {
  return [
    `about-${label.topic}`,
    reply && 'reply',
    label.refusal && 'refused',
    held && 'held',
    ineffective && 'ineffective',
  ]
    .filter(Boolean)
    .join(' ');
}

/**
 * @param {Message} one
 * @param {Message} other
 */
export function looksAlike(one, other) {
  return (
    one.from === other.from &&
    one.to === other.to &&
    one.label.title === other.label.title &&
    one.label.detail === other.label.detail
  );
}

/**
 * @param {Message} message
 * @param {(control: string) => boolean} offers
 * @returns {HTMLElement}
 */
export function envelope(message, offers) {
  const { from, to, label, text, selector, held, ineffective, late } = message;
  const fate = ineffective && say(late ? 'late' : 'ineffective');
  const identity = identityOf(message);
  const isBucket = label.topic === 'chunk';
  const remarks = [`${from}→${to}`, !isBucket && label.detail, held && say('held'), fate].filter(Boolean).join(' · ');
  const button = lineButton(
    { label: '', ...messageAction('deliver', message) },
    { title: `${label.title}\n${remarks}\n${text}`, ...disabledIf(!offers('deliver')) },
  );
  button.append(
    icon(isBucket),
    html('b', {}, label.title),
    isBucket ? html('small', { class: 'load' }, label.detail) : '',
    html('small', {}, remarks),
  );
  const others = Object.entries(KEYS)
    .filter(([verb]) => offers(verb) && !(held && verb === 'hold'))
    .map(([verb, key]) => ({ label: say(verb), key, ...messageAction(verb, message) }));
  return html(
    'div',
    { class: `envelope ${classesOf(message)}`, 'data-selector': selector, 'data-identity': identity },
    button,
    menuButton(others),
  );
}

/**
 * The free place that is nearest to a link, a little to the right of it and nearer to the sender; undefined if there is
 * none.
 *
 * @param {{width: number, height: number}} size of the envelope
 * @param {Box[]} ends the sender and the receiver
 * @param {{width: number, height: number, cards: Box[], envelopes: Box[]}} stage
 * @param {Point} [previous] where it has been so far
 * @returns {Box | undefined}
 */
export function freePlace({ width, height }, [from, to], stage, previous) {
  const isFree = (/** @type {Box} */ place) =>
    avoids(place, stage.cards, MARGIN) && avoids(place, stage.envelopes, ENVELOPE_GAP);
  if (previous && isFree({ ...previous, width, height })) return { ...previous, width, height };
  const costOf = costNearLink(from, to);
  let best;
  let lowestCost = Infinity;
  for (let x = width / 2 + EDGE_GAP; x < stage.width - width / 2; x += GRID) {
    for (let y = height / 2 + EDGE_GAP; y < stage.height - height / 2; y += GRID) {
      const place = { x, y, width, height };
      const cost = costOf(place);
      if (cost < lowestCost && isFree(place)) {
        best = place;
        lowestCost = cost;
      }
    }
  }
  return best;
}

/**
 * @param {Box} place
 * @param {Box[]} boxes
 * @param {number} gap
 */
function avoids({ x, y, width, height }, boxes, gap) {
  return boxes.every((box) => {
    const isBeside = Math.abs(box.x - x) >= (box.width + width) / 2 + gap;
    const isAboveOrBelow = Math.abs(box.y - y) >= (box.height + height) / 2 + gap;
    return isBeside || isAboveOrBelow;
  });
}

/**
 * @param {Box} from
 * @param {Box} to
 * @returns {(point: Point) => number} how far a point is from the best place for an envelope
 */
function costNearLink(from, to) {
  const start = edgeOf(from, to);
  const end = edgeOf(to, from);
  const length = Math.hypot(end.x - start.x, end.y - start.y) || 1;
  const [dx, dy] = from === to ? [1, 0] : [(end.x - start.x) / length, (end.y - start.y) / length];
  return ({ x, y }) => {
    const along = (x - start.x) * dx + (y - start.y) * dy;
    const beside = (y - start.y) * dx - (x - start.x) * dy;
    const beyond = Math.max(0, -along, along - length);
    return Math.abs(along - BEST_SHARE * length) + COST_BESIDE * Math.abs(beside - BEST_OFFSET) + COST_BEYOND * beyond;
  };
}

/**
 * Plays an animation, unless the reader prefers reduced motion. Resolves when it has ended or was cancelled.
 *
 * @param {Element} element
 * @param {Keyframe[]} frames
 * @param {KeyframeAnimationOptions} [options]
 */
export async function move(element, frames, options = {}) {
  if (matchMedia('(prefers-reduced-motion)').matches || document.hidden) return;
  await Promise.allSettled([
    element.animate(frames, { duration: FLIGHT_MILLIS, easing: 'ease-in-out', ...options }).finished,
  ]);
}

/**
 * @param {Point} point
 * @returns {{left: string, top: string}}
 */
export function at({ x, y }) {
  return { left: `${x}px`, top: `${y}px` };
}
