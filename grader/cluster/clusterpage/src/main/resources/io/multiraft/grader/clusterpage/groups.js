// SPDX-License-Identifier: Apache-2.0
// The groups: their servers with the ends of their logs, and their buckets.

import { actionButton, part, redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { logCell, progressOf } from '../timeline/log-cell.js';
import { roleName, say } from '../timeline/messages.js';
import { legend, statusName } from '../timeline/notation.js';

/**
 * @typedef {import('./api.js').Group} Group
 * @typedef {import('./api.js').Member} Member
 * @typedef {{route?: ?import('./api.js').Route, bucket?: number}} Marks the followed key, and the bucket to move
 */

const MOVE_MILLIS = 900;

/** What a bucket can be on this page, besides what its group reports. */
const OWN_STATUSES = ['unavailable', 'unknown'];

/**
 * @param {import('./api.js').Raft} raft
 * @param {?number | undefined} followedIndex
 */
function log(raft, followedIndex) {
  const cells = raft.log.map(({ index, term }) => {
    const progress = progressOf(index, raft);
    return logCell(index, term, index === followedIndex ? [progress, 'followed'] : [progress]);
  });
  const title = say('indices', {
    lastIndex: raft.lastIndex,
    commitIndex: raft.commitIndex,
    appliedIndex: raft.lastApplied,
  });
  return html('div', { class: 'log', title }, cells.length ? cells.reverse() : say('empty-log'));
}

/** @param {Member} server */
function serverButtons({ address: server, local, down, cutOff, raft }) {
  if (!local) return [say('other-process')];
  const buttons = [down ? 'restart' : 'crash', cutOff ? 'reconnect' : 'cut-off'].map((action) =>
    actionButton(say(action), { action, server }),
  );
  const canLead = raft && raft.role !== 'leader' && !cutOff;
  return canLead
    ? [...buttons, actionButton(say('transfer'), { action: 'transfer', server }, { title: say('transfer-details') })]
    : buttons;
}

/** @param {Member} server */
function stateOf({ down, silent, stopped, raft }) {
  if (down) return { className: 'down', words: say('legend-crash') };
  if (stopped || silent) return { className: 'silent', words: say(stopped ? 'server.stopped' : 'server.silent') };
  return raft ? { className: raft.role, words: roleName(raft.role) } : { className: '', words: say('starting') };
}

/**
 * @param {Member} server
 * @param {?number | undefined} followedIndex
 */
function serverCard(server, followedIndex) {
  const { raft } = server;
  const { className, words } = stateOf(server);
  return html(
    'div',
    {
      class: `server ${className}${server.cutOff ? ' cut-off' : ''}`,
      'data-address': server.address,
    },
    html(
      'div',
      { class: 'state' },
      html('b', { title: server.address }, server.name),
      html('span', { class: 'role' }, words),
      html('span', { class: 'term' }, raft ? say('term', { term: raft.term }) : ''),
    ),
    raft ? log(raft, followedIndex) : html('div', { class: 'log failure' }, server.failure ?? ''),
    html('div', { class: 'buttons' }, serverButtons(server)),
  );
}

/**
 * A bucket is served only while its group can execute commands.
 *
 * @param {string} status as the group has reported it
 * @param {Group} group
 */
function shownStatus(status, { availability }) {
  if (availability === 'available' || status === 'frozen') return status;
  return availability === 'unknown' ? 'unknown' : 'unavailable';
}

/**
 * @param {import('./api.js').Bucket} bucket
 * @param {Group} group
 * @param {Marks} marks
 */
function tile({ bucket, status: reported, records, note }, group, marks) {
  const status = shownStatus(reported, group);
  const name = OWN_STATUSES.includes(status) ? say(`bucket.${status}`) : statusName(status);
  const details =
    OWN_STATUSES.includes(status) || typeof records !== 'number'
      ? say('bucket-without-count', { bucket, status: name })
      : say('bucket-details', { bucket, status: name, count: records });
  return html(
    'button',
    {
      type: 'button',
      class: `tile ${status}${marks.route?.bucket === bucket && status !== 'frozen' ? ' followed' : ''}`,
      'data-bucket': bucket,
      'aria-pressed': String(marks.bucket === bucket),
      title: [details, note].join(' ').trim(),
    },
    String(bucket),
  );
}

/** @param {Group} group */
function availabilityOf({ availability }) {
  const words = availability === 'available' ? '' : say(`availability.${availability}`);
  return html('span', { class: `availability ${availability}` }, words);
}

/**
 * @param {Group} group
 * @param {Marks} marks
 */
function buckets(group, marks) {
  const { bucket } = marks;
  const version = group.configVersion === null ? '' : say('at-version', { version: group.configVersion });
  const isKnown = group.configVersion !== null || group.joined !== null;
  const membership = group.joined === null ? say('config-unknown') : group.joined ? version : say('not-joined');
  const canReceive =
    bucket !== undefined &&
    group.joined &&
    !group.buckets.some((each) => each.bucket === bucket && each.status !== 'frozen');
  return html(
    'div',
    { class: 'buckets' },
    group.buckets.map((each) => tile(each, group, marks)),
    isKnown && !group.buckets.length ? html('span', {}, say('no-buckets')) : '',
    group.moreBuckets ? html('span', {}, say('more-buckets', { count: group.moreBuckets })) : '',
    html('small', {}, membership),
    canReceive ? actionButton(say('move-here', { bucket }), { action: 'move', bucket, gid: group.gid }) : '',
  );
}

/**
 * @param {Group} group
 * @param {Marks} marks
 */
function servers(group, { route }) {
  const followedIndex = group.servers.some(({ address }) => address === route?.server) ? route?.index : undefined;
  return html(
    'div',
    { class: 'servers' },
    group.servers.map((server) => serverCard(server, followedIndex)),
  );
}

/**
 * @param {Group} group
 * @param {Marks} marks
 */
function shardGroup(group, marks) {
  const { gid, joined } = group;
  const action = joined ? 'leave' : 'join';
  return html(
    'section',
    { class: `group${joined === false ? ' outside' : ''}`, 'data-gid': gid },
    availabilityOf(group),
    html('h2', {}, say('group', { gid }), joined === null ? '' : actionButton(say(action), { action, gid })),
    servers(group, marks),
    buckets(group, marks),
  );
}

/** The tiles in the groups that own their buckets, by bucket. */
function ownedTiles() {
  const tiles = /** @type {HTMLElement[]} */ ([...part('groups').querySelectorAll('.tile:not(.frozen)')]);
  return new Map(
    tiles.map((element) => [element.dataset.bucket, { element, gid: element.closest('section')?.dataset.gid }]),
  );
}

/** @type {Map<string | undefined, string | undefined>} the group in which each bucket was last seen */
const lastOwners = new Map();

/** Lets each tile that has a new owner fly there from the previous one. */
function animateMoves() {
  for (const [bucket, { element, gid }] of ownedTiles()) {
    const previous = lastOwners.get(bucket);
    lastOwners.set(bucket, gid);
    const source = previous !== gid && part('groups').querySelector(`[data-gid="${previous}"] .buckets`);
    if (source && !matchMedia('(prefers-reduced-motion)').matches) {
      const [from, to] = [source.getBoundingClientRect(), element.getBoundingClientRect()];
      element.animate(
        { translate: [`${from.x + from.width / 2 - to.x}px ${from.y - to.y}px`, '0 0'] },
        { duration: MOVE_MILLIS, easing: 'ease-in-out' },
      );
    }
  }
}

/**
 * @param {import('./api.js').View} view
 * @param {Marks} marks
 */
export function drawGroups({ configGroup, groups }, marks) {
  const plainGroup = (/** @type {Group} */ group, /** @type {string} */ title) =>
    html(
      'section',
      { class: 'group wide', 'data-gid': group.gid },
      html('h2', {}, title, availabilityOf(group)),
      servers(group, marks),
    );
  redraw('config-group', configGroup ? plainGroup(configGroup, say('config-group')) : undefined);
  redraw(
    'groups',
    ...groups.map((group) => (configGroup ? shardGroup(group, marks) : plainGroup(group, say('single-group')))),
  );
  animateMoves();
}

/** @param {boolean} isSharded */
export function drawLegend(isSharded) {
  const own = OWN_STATUSES.map((status) => html('span', {}, html('i', { class: status }), say(`bucket.${status}`)));
  redraw('legend', ...legend(['roles', 'log']), ...(isSharded ? [...legend(['buckets']), ...own] : []));
}
