// SPDX-License-Identifier: Apache-2.0
// Draws what lies between the nodes: links, the cut of a partition, and the paths of messages and buckets.

import { svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

/**
 * @typedef {{x: number, y: number}} Point
 * @typedef {Point & {width: number, height: number}} Box its centre and its size
 * @typedef {import('./cards.js').SimNode} SimNode
 * @typedef {Record<string, Box>} Boxes by the names of the nodes
 */

/**
 * Where the line from the centre of a box to a point leaves the box.
 *
 * @param {Box} box
 * @param {Point} towards
 * @returns {Point}
 */
export function edgeOf(box, towards) {
  const [dx, dy] = [towards.x - box.x, towards.y - box.y];
  const share = Math.min(1, (box.width / 2 + 3) / Math.abs(dx), (box.height / 2 + 3) / Math.abs(dy));
  return { x: box.x + dx * share, y: box.y + dy * share };
}

/**
 * An arrow from one box to another that passes through a point.
 *
 * @param {Box} from
 * @param {Point} via
 * @param {Box} to
 * @param {string} classes
 */
export function route(from, via, to, classes) {
  const [start, end] = [edgeOf(from, via), edgeOf(to, via)];
  const angle = (Math.atan2(end.y - via.y, end.x - via.x) * 180) / Math.PI;
  return svg(
    'g',
    { class: `route ${classes}` },
    svg('path', { class: 'travelled', d: `M${start.x},${start.y}L${via.x},${via.y}` }),
    svg('path', { d: `M${via.x},${via.y}L${end.x},${end.y}` }),
    svg('path', { class: 'head', d: 'M1,0l-11,-5v10z', transform: `translate(${end.x},${end.y}) rotate(${angle})` }),
  );
}

/**
 * Whether a node is on the smaller side of a partition. Of two equal sides, that is the one without the first node.
 *
 * @param {SimNode} node
 * @param {SimNode[]} all
 */
function isCutOff({ unreachable }, all) {
  const [best] = [...all].sort((one, other) => one.unreachable.length - other.unreachable.length);
  return unreachable.includes(best.name);
}

/**
 * A fence around the nodes that are cut off, and around the links that remain between them.
 *
 * @param {SimNode[]} nodes
 * @param {Boxes} boxes
 */
function fence(nodes, boxes) {
  const inside = nodes.filter((node) => isCutOff(node, nodes));
  const shapes = inside.flatMap(({ name, unreachable }, at) => {
    const { x, y, width, height } = boxes[name];
    const corridors = inside
      .slice(at + 1)
      .filter((other) => !unreachable.includes(other.name))
      .map((other) => {
        const [dx, dy] = [boxes[other.name].x - x, boxes[other.name].y - y];
        return {
          x,
          y: y - 26,
          width: Math.hypot(dx, dy),
          height: 52,
          transform: `rotate(${(Math.atan2(dy, dx) * 180) / Math.PI} ${x} ${y})`,
        };
      });
    return [
      { x: x - width / 2 - 8, y: y - height / 2 - 8, width: width + 16, height: height + 16, rx: 14 },
      ...corridors,
    ];
  });
  // the areas cover the inner parts of the outlines
  return ['partition', 'island'].flatMap((looks) => shapes.map((shape) => svg('rect', { ...shape, class: looks })));
}

/**
 * @param {SimNode} one
 * @param {SimNode} other
 */
function talkTo(one, other) {
  if ([one, other].some(({ name }) => name === 'admin')) return [one, other].some(({ group }) => group === 'cfg');
  const speaksForGroup = (/** @type {SimNode} */ node) =>
    !/^(g|cfg)/.test(node.group) || node.scripted || node.state.role === 'leader';
  return (one.server || other.server) && (one.group === other.group || [one, other].every(speaksForGroup));
}

/**
 * The links that work, and the cut where they do not.
 *
 * @param {SimNode[]} nodes
 * @param {Boxes} boxes
 */
export function links(nodes, boxes) {
  const pairs = nodes.flatMap((one, at) => nodes.slice(at + 1).map((other) => [one, other]));
  const isCut = (/** @type {SimNode[]} */ [one, other]) =>
    one.unreachable.includes(other.name) || other.unreachable.includes(one.name);
  const lines = pairs
    .filter(([one, other]) => talkTo(one, other))
    .flatMap((pair) => {
      const [one, other] = (isCutOff(pair[0], nodes) ? pair : pair.reverse()).map(({ name }) => boxes[name]);
      const [start, end] = [edgeOf(one, other), edgeOf(other, one)];
      const line = svg('path', {
        class: isCut(pair) ? 'link broken' : 'link',
        d: `M${start.x},${start.y}L${end.x},${end.y}`,
      });
      return isCut(pair)
        ? [
            line,
            svg('path', {
              class: 'cross',
              d: `M${0.7 * start.x + 0.3 * end.x},${0.7 * start.y + 0.3 * end.y}m-5,-5l10,10m0,-10l-10,10`,
            }),
          ]
        : [line];
    });
  return [...fence(nodes, boxes), ...lines];
}

/**
 * A wide arrow for the buckets that a group waits for, from the group that has their data.
 *
 * @param {SimNode[]} nodes
 * @param {Boxes} boxes
 */
export function handovers(nodes, boxes) {
  const speakers = [
    ...new Map(
      [...nodes, ...nodes.filter(({ state }) => state.role === 'leader')].map((node) => [node.group, node]),
    ).values(),
  ];
  return speakers.flatMap((receiver) =>
    speakers.flatMap((sender) => {
      const awaited = (receiver.state.buckets ?? []).filter(
        ({ status, from }) => status === 'pulling' && `g${from}` === sender.group,
      );
      if (!awaited.length || sender === receiver) return [];
      const [from, to] = [boxes[sender.name], boxes[receiver.name]];
      const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
      const words = say('on-its-way', {
        bucket: awaited.map(({ bucket }) => bucket).join(', '),
        gid: receiver.group.slice(1),
      });
      return [
        route(from, middle, to, 'moving'),
        svg('text', { x: middle.x, y: middle.y + (from.x > to.x ? -48 : 56) }, words),
      ];
    }),
  );
}
