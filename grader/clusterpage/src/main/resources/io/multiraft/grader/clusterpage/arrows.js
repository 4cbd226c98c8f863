// SPDX-License-Identifier: Apache-2.0
// The arrows over the picture: from the client to the leader of the followed key, and from group to group for
// handovers.

import { part, redraw } from '../pageserver/redraw.js';
import { svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

/** @typedef {[number, number]} Point */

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
 * @param {number} fromGid
 * @param {number} toGid
 * @param {number[]} buckets
 * @param {number} position of the arrow among all handovers
 */
function handoverArrow(fromGid, toGid, buckets, position) {
  const [from, to] = [
    pointOf(`[data-gid="${fromGid}"]`, 0.5, 1),
    pointOf(`[data-gid="${toGid}"]`, 0.3 + (position % 4) * 0.15, 1),
  ];
  if (!from || !to) return undefined;
  const label = say('handover', {
    buckets: buckets.slice(0, 4).join(', ') + (buckets.length > 4 ? ' …' : ''),
    count: buckets.length,
  });
  return svg(
    'g',
    { class: 'handover' },
    svg('path', { d: `M${from} V${to[1] + 17 + (position % 3) * 4} H${to[0]} V${to[1] + 6}` }),
    svg('path', { class: 'head', d: `M${to} l-5,8 h10 z` }),
    svg('text', { x: from[0] + 5, y: from[1] + 12 }, label),
  );
}

/**
 * A handover is in progress while one group waits for a bucket of which another one has a frozen copy.
 *
 * @param {import('./api.js').Group[]} groups
 */
function handovers(groups) {
  const withStatus = (/** @type {import('./api.js').Group} */ group, /** @type {string} */ status) =>
    group.buckets.filter((each) => each.status === status).map((each) => each.bucket);
  return groups
    .flatMap((to) =>
      groups.map((from) => ({
        from,
        to,
        buckets: withStatus(to, 'pulling').filter((bucket) => withStatus(from, 'frozen').includes(bucket)),
      })),
    )
    .filter(({ buckets }) => buckets.length);
}

/**
 * @param {import('./api.js').View} view
 * @param {?import('./api.js').Route | undefined} route
 */
export function drawArrows(view, route) {
  redraw(
    'arrows',
    route?.server ? routeArrow(route.server) : undefined,
    ...handovers(view.groups).map(({ from, to, buckets }, position) =>
      handoverArrow(from.gid, to.gid, buckets, position),
    ),
  );
}
