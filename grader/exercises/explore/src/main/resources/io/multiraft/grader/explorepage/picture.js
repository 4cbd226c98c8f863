// SPDX-License-Identifier: Apache-2.0
// The picture of a system: servers in their groups, the clients beside them, and the messages in between.

import { part, redraw } from '../pageserver/redraw.js';
import { html, svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';
import { card } from './cards.js';
import { menuButton } from './controls.js';
import { FLIGHT_MILLIS, at, envelope, freePlace, icon, looksAlike, classesOf, move } from './envelopes.js';
import { messageAction } from './input.js';
import { edgeOf, handoverArrow, links, route } from './links.js';

/**
 * @typedef {import('./cards.js').SimNode} SimNode
 * @typedef {import('./links.js').Box} Box
 * @typedef {import('./history.js').Effect} Effect
 * @typedef {import('./controls.js').Scene} Scene
 * @typedef {import('./envelopes.js').Message} Message
 * @typedef {{before: Effect[], previousEvent: number, next: ?Effect}} Origin
 * @typedef {{
 *   steps: {effects: Effect[], skipped: boolean, event: number}[],
 *   nodes: SimNode[],
 *   entries: Record<string, string>,
 *   handovers: import('./links.js').Handover[],
 *   messages: Message[],
 *   moreMessages: number,
 *   end: ?{cause: string, line: number},
 *   harmed: string[],
 *   origin: ?Origin,
 *   events: number,
 *   micros: number,
 * }} Position
 */

const MAX_ENVELOPES = 24;
const MAX_REPLAYED = 6;
const CHUNK_FLIGHT_MILLIS = 3 * FLIGHT_MILLIS;

/** With more nodes, as in a randomized run, the data of a server is scrolled within its card. */
const MAX_NODES_AT_FULL_SIZE = 12;

/** The picture is enlarged only as long as each node has this many square pixels, which leaves room for envelopes. */
const AREA_PER_NODE = 90_000;

/** Text must stay readable, so a system that does not fit at the smallest scale has to be scrolled. */
const SMALLEST_SCALE = 0.76;
const SCALES = [1.5, 1.35, 1.2, 1.1, 1, 0.94, 0.88, 0.82, SMALLEST_SCALE];

/**
 * Arranges cards in a ring: the first alone if their number is odd, and the others in pairs.
 *
 * @param {HTMLElement[]} cards
 */
function ring(cards) {
  const rest = [...cards];
  const rows = rest.length % 2 ? [[rest.shift()]] : [];
  while (rest.length) rows.push([rest.shift(), rest.pop()]);
  return rows.map((row) => html('div', { class: 'pair' }, row));
}

/**
 * @param {SimNode[]} nodes
 * @param {(node: SimNode) => HTMLElement} cardOf
 */
function arrangement(nodes, cardOf) {
  const clients = nodes.filter(({ server, name }) => !server && name !== 'admin');
  const clientCards = html('div', { class: 'clients' }, clients.map(cardOf));
  const groups = [...new Set(nodes.map(({ group }) => group))].filter((group) => group.startsWith('g'));
  if (!groups.length) {
    const servers = ring(nodes.filter(({ server }) => server).map(cardOf));
    if (!clients.length) return html('div', { class: 'ring' }, servers);
    return html('div', { class: 'served' }, clientCards, frame(say('servers'), servers));
  }
  const cardsOfGroup = (/** @type {string} */ name) => nodes.filter(({ group }) => group === name).map(cardOf);
  const admin = nodes.filter(({ name }) => name === 'admin').map(cardOf);
  const frames = groups.map((name) => frame(say('group', { gid: name.slice(1) }), cardsOfGroup(name)));
  const half = Math.ceil(frames.length / 2);
  return html(
    'div',
    { class: nodes.length > MAX_NODES_AT_FULL_SIZE ? 'sharded crowded' : 'sharded' },
    html('div', { class: 'top' }, admin, frame(say('config-servers'), cardsOfGroup('cfg'))),
    html(
      'div',
      { class: 'sides' },
      html('div', { class: 'side' }, frames.slice(0, half)),
      html('div', { class: 'side' }, frames.slice(half)),
    ),
    clientCards,
  );
}

/**
 * @param {string} title
 * @param {HTMLElement[]} content
 */
function frame(title, content) {
  return content.length ? html('div', { class: 'group' }, html('h3', {}, title), content) : undefined;
}

/**
 * @param {HTMLElement} element
 * @returns {Box}
 */
function boxOf({ offsetLeft, offsetTop, offsetWidth: width, offsetHeight: height }) {
  return { x: offsetLeft + width / 2, y: offsetTop + height / 2, width, height };
}

/**
 * Whether an action takes a message out of the network.
 *
 * @param {import('./texts.js').Line} action
 * @param {Message} message
 */
function removes({ verb, arguments: words }, { from, to, selector, held }) {
  switch (verb) {
    case 'deliver':
    case 'drop':
      return selector.toLowerCase() === words.join(' ');
    case 'settle':
      return !held && (!words.length || (words.includes(from) && words.includes(to)));
    case 'run':
      return !held;
    default:
      return false;
  }
}

export class Picture {
  /** @type {Record<string, Box>} */
  #boxes = {};
  /** @type {Map<string, Box>} the envelopes by message and copy, so that each stays where it is */
  #places = new Map();
  /** @type {Map<HTMLElement, Message>} the envelopes that are drawn */
  #messages = new Map();
  #size = '';

  /**
   * @param {string} id of the element that the picture fills
   * @param {string} label names its system while both are shown
   */
  constructor(id, label) {
    this.id = id;
    part(id).dataset.label = label;
    this.wires = /** @type {SVGElement} */ (svg('svg', { class: 'wires', 'aria-hidden': 'true' }));
    this.envelopes = /** @type {HTMLElement} */ (html('div', { role: 'group', 'aria-label': say('in-flight') }));
    this.stage = /** @type {HTMLElement} */ (
      html('div', { class: 'stage' }, this.envelopes, html('div', { id: `${id}-nodes`, class: 'nodes' }), this.wires)
    );
    part(id).append(this.stage);
  }

  /**
   * @param {Position} position
   * @param {Position | undefined} other what differs from this position is marked
   * @param {Scene} scene
   */
  draw(position, other, scene) {
    const nodes = position.nodes
      .filter(scene.shows)
      .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
    redraw(
      `${this.id}-nodes`,
      arrangement(nodes, (node) => card(node, position, other, scene)),
    );
    this.#markHarm(position.harmed);
    this.#fit();
    const arrows = position.handovers.flatMap((handover) => handoverArrow(handover, this.#boxes));
    this.wires.replaceChildren(...links(nodes, this.#boxes), ...arrows);
    this.#drawEnvelopes(position, scene.view.task?.correct ? other : undefined, scene);
  }

  /** @param {string[]} harmed */
  #markHarm(harmed) {
    for (const element of this.stage.querySelectorAll('[data-part]')) {
      const owners = [element.closest('.leader') && 'leaders', element.closest('.node')?.getAttribute('data-node')];
      element.classList.toggle(
        'harmed',
        owners.some((owner) => harmed.includes(`${owner} ${element.getAttribute('data-part')}`)),
      );
    }
  }

  /** Chooses the largest scale at which all cards fit, and measures them. A low picture moves its clients up. */
  #fit() {
    const { offsetWidth: width, offsetHeight: height } = part(this.id);
    const cards = /** @type {HTMLElement[]} */ ([...this.stage.querySelectorAll('.node')]);
    const fitsAt = (/** @type {number} */ scale) => {
      if (scale > 1 && cards.length * AREA_PER_NODE * scale ** 2 > width * height) return false;
      const size = `min-width:${(width - 1) / scale}px;min-height:${(height - 1) / scale}px`;
      this.stage.style.cssText = `${size};scale:${scale}`;
      return this.stage.offsetWidth * scale <= width && this.stage.offsetHeight * scale <= height;
    };
    this.stage.classList.remove('low');
    let fits = SCALES.some(fitsAt);
    if (!fits && this.stage.offsetHeight * SMALLEST_SCALE > height) {
      this.stage.classList.add('low');
      fits = SCALES.some(fitsAt);
    }
    part(this.id).style.overflow = fits ? 'clip' : 'auto';
    this.#boxes = Object.fromEntries(cards.map((each) => [each.dataset.node, boxOf(each)]));
  }

  /**
   * @param {Position} position
   * @param {Position | undefined} other an envelope that this position lacks is marked
   * @param {Scene} scene
   */
  #drawEnvelopes({ messages, moreMessages }, other, { offers }) {
    const before = this.#places;
    const hasSameSize = this.#size === this.stage.style.cssText;
    this.#size = this.stage.style.cssText;
    this.#places = new Map();
    this.#messages.clear();
    this.envelopes.replaceChildren();
    const unplaced = [];
    for (const [index, message] of messages.slice(0, MAX_ENVELOPES).entries()) {
      const copy = index - messages.findIndex(({ id }) => id === message.id);
      const key = `${message.from} ${message.to} ${message.id} ${copy}`;
      const element = this.envelopes.appendChild(envelope(message, offers));
      if (other?.messages.every((each) => !looksAlike(each, message))) element.classList.add('changed');
      const place = this.#findPlace(element, message, hasSameSize ? before.get(key) : undefined);
      if (place) {
        this.#places.set(key, place);
        this.#showEnvelope(element, message, place, !before.has(key));
      } else {
        element.remove();
        unplaced.push(message);
      }
    }
    /** @type {import('./controls.js').Choice[]} */
    const choices = [...unplaced, ...messages.slice(MAX_ENVELOPES)].map((message) => ({
      label: `${message.from}→${message.to} ${message.label.title}`,
      ...messageAction('deliver', message),
    }));
    const label = say('more-messages', { count: choices.length + moreMessages });
    if (moreMessages) {
      choices.push({ label: say('unlisted-messages', { count: moreMessages }), line: 'deliver ', action: 'type' });
    }
    const menu = menuButton(choices, label);
    // in the picture, the button can cover a node, so it stands there only if the run offers no tools
    const advice = part('tools').querySelector('.faint');
    if (menu && advice) advice.replaceWith(menu);
    else this.envelopes.append(menu ?? '');
  }

  /**
   * @param {HTMLElement} element
   * @param {Message} message
   * @param {Box | undefined} previous
   */
  #findPlace(element, { from, to }, previous) {
    if (!this.#boxes[from] || !this.#boxes[to]) return undefined;
    const stage = { ...boxOf(this.stage), cards: Object.values(this.#boxes), envelopes: [...this.#places.values()] };
    return freePlace(boxOf(element), [this.#boxes[from], this.#boxes[to]], stage, previous);
  }

  /**
   * @param {HTMLElement} element
   * @param {Message} message
   * @param {Box} place
   * @param {boolean} isNew
   */
  #showEnvelope(element, message, place, isNew) {
    const from = this.#boxes[message.from];
    this.#messages.set(element, message);
    Object.assign(element.style, at(place));
    const path = this.wires.appendChild(route(from, place, this.#boxes[message.to], classesOf(message)));
    for (const type of ['pointerenter', 'focusin']) {
      element.addEventListener(type, () => path.classList.add('pointed'));
    }
    for (const type of ['pointerleave', 'focusout']) {
      element.addEventListener(type, () => path.classList.remove('pointed'));
    }
    if (isNew) move(element, [{ ...at(edgeOf(from, place)), scale: 0.3, opacity: 0 }, {}]);
  }

  /**
   * Lets the envelopes that an action delivers fly to their receivers, and one that it drops fall.
   *
   * @param {import('./texts.js').Line} action
   */
  async depart(action) {
    const flights = [];
    for (const [element, message] of this.#messages) {
      if (!removes(action, message)) continue;
      const isLost = action.verb === 'drop' || (message.ineffective && !message.late);
      const end = isLost ? { marginTop: '50px', rotate: '20deg' } : { ...at(this.#boxes[message.to]), scale: 0.4 };
      flights.push(move(element, [{}, { opacity: 1, offset: 0.8 }, { ...end, opacity: 0 }], { fill: 'forwards' }));
    }
    await Promise.all(flights);
  }

  /**
   * Shows the messages that have come and gone within the last action, one after the other.
   *
   * @param {Position} position
   */
  replay({ steps }) {
    const { effects, event: start } = steps[steps.length - 1];
    let count = 0;
    for (const [index, { node, kind, event, arrival }] of effects.entries()) {
      if (!arrival || arrival.sent <= start || event === effects[index - 1]?.event) continue;
      const from = this.#boxes[arrival.from];
      const to = this.#boxes[node];
      const isChunk = kind === 'chunk';
      if (!from || !to || (count >= MAX_REPLAYED && !isChunk)) continue;
      const element = this.envelopes.appendChild(html('div', { class: `passing about-${kind}` }, icon(isChunk)));
      const frames = [edgeOf(from, to), edgeOf(to, from)].map((point) => ({ ...at(point), opacity: 1 }));
      const timing = { delay: (count * FLIGHT_MILLIS) / 2, duration: isChunk ? CHUNK_FLIGHT_MILLIS : FLIGHT_MILLIS };
      move(element, frames, timing).then(() => element.remove());
      count++;
    }
  }
}
