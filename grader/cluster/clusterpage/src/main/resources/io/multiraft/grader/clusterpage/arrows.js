// SPDX-License-Identifier: Apache-2.0
// The arrows over the picture: from the client to the leader of the followed key, and from group to group for
// handovers.

import { part, redraw } from '../pageserver/redraw.js';
import { svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

/**
 * @typedef {[number, number]} Point
 * @typedef {import('./api.js').Handover} Handover
 */

/**
 * A point of an element, in the coordinates of the picture.
 *
 * @param {string} selector
 * @param {number} right from 0, the left edge, to 1
 * @param {number} down from 0, the upper edge, to 1
 * @returns {Point | undefined}
 */
function pointOf(selector, right, down) {
  const box = part('picture').querySelector(selector)?.getBoundingClientRect();
  const origin = part('arrows').getBoundingClientRect();
  return box && [box.x + box.width * right - origin.x, box.y + box.height * down - origin.y];
}

/**
 * The arrow runs in the gaps between the groups, and enters the server from the left.
 *
 * @param {string} address
 */
function routeArrow(address) {
  const [from, to] = [pointOf('#client', 0.5, 1), pointOf(`[data-address="${CSS.escape(address)}"]`, 0, 0.5)];
  if (!from || !to) return undefined;
  return svg(
    'g',
    { class: 'route' },
    svg('path', { d: `M${from} v6 H${to[0] - 11} V${to[1]} h6` }),
    svg('path', { class: 'head', d: `M${to} l-7,-5 v10 z` }),
  );
}

/**
 * The arrow leaves one group at the bottom, and enters the other there. It changes rows in the gap left of the receiver.
 *
 * @param {Handover} handover
 * @param {Handover[]} all
 */
function handoverArrow(handover, all) {
  const { buckets, count, isDone } = handover;
  const [outgoing, incoming] = [
    all.filter(({ from }) => from === handover.from),
    all.filter(({ to }) => to === handover.to),
  ];
  const from = pointOf(`[data-gid="${handover.from}"]`, 0.06 + (outgoing.indexOf(handover) % 5) * 0.05, 1);
  const to = pointOf(`[data-gid="${handover.to}"]`, 0.94 - (incoming.indexOf(handover) % 5) * 0.07, 1);
  const corner = pointOf(`[data-gid="${handover.to}"]`, 0, 1);
  if (!from || !to || !corner) return undefined;
  const depth = 17 + (all.indexOf(handover) % 3) * 4;
  const detour = Math.abs(from[1] - to[1]) < 1 ? '' : `H${corner[0] - 6} V${to[1] + depth}`;
  const label = say(isDone ? 'handover-done' : 'handover', {
    buckets: buckets.join(', ') + (count > buckets.length ? ' …' : ''),
    count,
  });
  // the label stands at the end that has room for it
  const row = all.filter((other) => other.from === handover.from && other.to === handover.to).indexOf(handover);
  const down = 12 + 11 * row;
  const place =
    outgoing.length > incoming.length
      ? { x: to[0] - 8, y: to[1] + down, 'text-anchor': 'end' }
      : { x: from[0] + 5, y: from[1] + down };
  return svg(
    'g',
    { class: isDone ? 'handover done' : 'handover' },
    svg('path', { d: `M${from} v${depth} ${detour} H${to[0]} V${to[1] + 6}` }),
    svg('path', { class: 'head', d: `M${to} l-5,8 h10 z` }),
    svg('text', place, label),
  );
}

/** @param {import('./api.js').View} view */
export function drawArrows({ followedLeader, handovers }) {
  redraw(
    'arrows',
    followedLeader ? routeArrow(followedLeader) : undefined,
    ...handovers.map((handover) => handoverArrow(handover, handovers)),
  );
}
