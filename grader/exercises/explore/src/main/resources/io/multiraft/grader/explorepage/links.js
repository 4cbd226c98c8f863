// SPDX-License-Identifier: Apache-2.0
// Draws what lies between the nodes: links, the cut of a partition, and the paths of messages and buckets.

import { svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

/**
 * @typedef {{x: number, y: number}} Point
 * @typedef {Point & {width: number, height: number}} Box its centre and its size
 * @typedef {import('./cards.js').SimNode} SimNode
 * @typedef {{from: string, to: string, gid: number, buckets: number[]}} Handover
 * @typedef {Record<string, Box>} Boxes by the names of the nodes
 */

/** The room between a card and the end of a link, and between a card and the outline of a partition; in pixels. */
const LINK_GAP = 3;
const PARTITION_GAP = 8;

/** The width of a partition's area along a link, in pixels. */
const PARTITION_WIDTH = 52;

/** The cross on a link that is cut lies at this share of the way from the node that is cut off. */
const CROSS_SHARE = 0.3;

/** @param {SimNode} node */
export function isInShardedSystem({ group }) {
  return group === 'cfg' || group.startsWith('g');
}

/**
 * Where the line from the centre of a box to a point leaves the box.
 *
 * @param {Box} box
 * @param {Point} towards
 * @returns {Point}
 */
export function edgeOf(box, towards) {
  const [dx, dy] = [towards.x - box.x, towards.y - box.y];
  const share = Math.min(1, (box.width / 2 + LINK_GAP) / Math.abs(dx), (box.height / 2 + LINK_GAP) / Math.abs(dy));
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
 * An outline around the nodes that are cut off, and around the links that remain between them.
 *
 * @param {SimNode[]} nodes
 * @param {Boxes} boxes
 */
function partitionOutline(nodes, boxes) {
  const inside = nodes.filter((node) => isCutOff(node, nodes));
  const shapes = [];
  for (const [index, { name, unreachable }] of inside.entries()) {
    const box = boxes[name];
    const width = box.width + 2 * PARTITION_GAP;
    const height = box.height + 2 * PARTITION_GAP;
    shapes.push({ x: box.x - width / 2, y: box.y - height / 2, width, height, rx: 14 });
    for (const other of inside.slice(index + 1)) {
      if (!unreachable.includes(other.name)) shapes.push(rectangleBetween(box, boxes[other.name]));
    }
  }
  const outlines = shapes.map((shape) => svg('rect', { ...shape, class: 'partition' }));
  const areas = shapes.map((shape) => svg('rect', { ...shape, class: 'island' }));
  return [...outlines, ...areas]; // the areas cover the inner parts of the outlines
}

/**
 * @param {Point} from
 * @param {Point} to
 */
function rectangleBetween({ x, y }, to) {
  const width = Math.hypot(to.x - x, to.y - y);
  const angle = (Math.atan2(to.y - y, to.x - x) * 180) / Math.PI;
  return { x, y: y - PARTITION_WIDTH / 2, width, height: PARTITION_WIDTH, transform: `rotate(${angle} ${x} ${y})` };
}

/** @param {SimNode} node */
function hasLinksOutsideGroup(node) {
  return !isInShardedSystem(node) || node.scripted || (node.up && node.state.role === 'leader');
}

/**
 * @param {SimNode} one
 * @param {SimNode} other
 */
function haveLink(one, other) {
  if (one.name === 'admin' || other.name === 'admin') return one.group === 'cfg' || other.group === 'cfg';
  if (!one.server && !other.server) return false;
  return one.group === other.group || (hasLinksOutsideGroup(one) && hasLinksOutsideGroup(other));
}

/**
 * @param {Box} from
 * @param {Box} to
 * @param {boolean} isCut
 */
function link(from, to, isCut) {
  const start = edgeOf(from, to);
  const end = edgeOf(to, from);
  const line = svg('path', { class: isCut ? 'link broken' : 'link', d: `M${start.x},${start.y}L${end.x},${end.y}` });
  if (!isCut) return [line];
  const x = (1 - CROSS_SHARE) * start.x + CROSS_SHARE * end.x;
  const y = (1 - CROSS_SHARE) * start.y + CROSS_SHARE * end.y;
  return [line, svg('path', { class: 'cross', d: `M${x},${y}m-5,-5l10,10m0,-10l-10,10` })];
}

/**
 * The links that work, and the cut where they do not.
 *
 * @param {SimNode[]} nodes
 * @param {Boxes} boxes
 */
export function links(nodes, boxes) {
  const shapes = partitionOutline(nodes, boxes);
  for (const [index, one] of nodes.entries()) {
    for (const other of nodes.slice(index + 1)) {
      if (!haveLink(one, other)) continue;
      const isCut = one.unreachable.includes(other.name) || other.unreachable.includes(one.name);
      const [from, to] = isCutOff(one, nodes) ? [one, other] : [other, one];
      shapes.push(...link(boxes[from.name], boxes[to.name], isCut));
    }
  }
  return shapes;
}

/**
 * A wide arrow for the buckets that a group waits for, from the group that has their data. The words stand above an
 * arrow to the left, and below one to the right.
 *
 * @param {Handover} handover
 * @param {Boxes} boxes
 */
export function handoverArrow(handover, boxes) {
  const [from, to] = [boxes[handover.from], boxes[handover.to]];
  const words = say('on-its-way', { bucket: handover.buckets.join(', '), gid: handover.gid });
  const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
  const offsetOfWords = from.x > to.x ? -48 : 56;
  return [route(from, middle, to, 'moving'), svg('text', { x: middle.x, y: middle.y + offsetOfWords }, words)];
}
