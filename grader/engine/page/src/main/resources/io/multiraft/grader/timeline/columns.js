// SPDX-License-Identifier: Apache-2.0
// Chooses the lanes of a diagram that has no room for all of them.

/** @typedef {import('./groups.js').Column} Column */

/**
 * At most `capacity` columns, in their order: those of the lanes that take part in the rows on the screen, and as many
 * servers as there is room for. If too many lanes take part, the last of them share one column.
 *
 * @param {Column[]} columns
 * @param {number} capacity at least 2
 * @param {number[]} active the lanes that take part, the most important ones first
 * @returns {Column[]}
 */
export function fitColumns(columns, capacity, active) {
  const columnOf = new Map(columns.flatMap((column) => column.lanes.map((lane) => [lane, column])));
  const servers = columns.filter(({ role }) => role === 'server');
  const steady = servers.length <= capacity / 2 ? servers : []; // these do not move while the reader scrolls
  const needed = [...new Set([...steady, ...active.flatMap((lane) => columnOf.get(lane) ?? [])])];
  const merged = needed.length > capacity ? needed.splice(capacity - 1) : [];
  const kept = new Set(merged.length ? needed : [...new Set([...needed, ...servers])].slice(0, capacity));
  const shared = { name: `+${merged.length}`, role: 'others', lanes: merged.flatMap(({ lanes }) => lanes) };
  return [...columns.filter((column) => kept.has(column)), ...(merged.length ? [shared] : [])];
}
