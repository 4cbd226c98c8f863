// SPDX-License-Identifier: Apache-2.0
// The picture of a system: servers in their groups, the clients beside them, and the messages in between.

import { part, redraw } from '../pageserver/redraw.js';
import { html, svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';
import { card } from './cards.js';
import { menuButton } from './controls.js';
import { FLIGHT_MILLIS, at, envelope, freePlace, icon, looksAlike, looksOf, move } from './envelopes.js';
import { identityOf } from './input.js';
import { edgeOf, handovers, links, route } from './links.js';

/**
 * @typedef {import('./cards.js').SimNode} SimNode
 * @typedef {import('./links.js').Box} Box
 * @typedef {import('./history.js').Effect} Effect
 * @typedef {import('./controls.js').Scene} Scene
 * @typedef {{before: Effect[], previousEvent: number, next: ?Effect}} Origin
 * @typedef {{steps: {effects: Effect[], skipped: boolean, event: number}[], nodes: SimNode[], entries: Record<string, string>, messages: import('./envelopes.js').Message[], moreMessages: number, end: ?object, harmed: string[], origin: ?Origin, events: number, micros: number}} Position
 */

const MAX_ENVELOPES = 24;
const MAX_REPLAYED = 6;

/** With more nodes, as in a randomized run, the data of a server is scrolled within its card. */
const CROWD = 12;

/** The picture is enlarged only as long as each node has this many square pixels, which leaves room for envelopes. */
const AREA_PER_NODE = 90_000;

/** A system that does not fit at the smallest scale has to be scrolled. */
const SCALES = [1.5, 1.35, 1.2, 1.1, 1, 0.94, 0.88, 0.82, 0.76, 0.7, 0.64];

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
  const cards = (/** @type {(node: SimNode) => boolean} */ isChosen) => nodes.filter(isChosen).map(cardOf);
  const frame = (/** @type {string} */ title, /** @type {HTMLElement[]} */ content) =>
    content.length ? html('div', { class: 'group' }, html('h3', {}, title), content) : undefined;
  const clients = cards(({ server, name }) => !server && name !== 'admin');
  const groups = [...new Set(nodes.map(({ group }) => group))].filter((group) => group.startsWith('g'));
  if (!groups.length) {
    const servers = ring(cards(({ server }) => server));
    return clients.length
      ? html('div', { class: 'served' }, html('div', { class: 'clients' }, clients), frame(say('servers'), servers))
      : html('div', { class: 'ring' }, servers);
  }
  const side = (/** @type {number} */ half) =>
    html(
      'div',
      { class: 'side' },
      groups
        .filter((name, number) => Math.floor((2 * number) / groups.length) === half)
        .map((name) =>
          frame(
            say('group', { gid: name.slice(1) }),
            cards(({ group }) => group === name),
          ),
        ),
    );
  const top = html(
    'div',
    { class: 'top' },
    cards(({ name }) => name === 'admin'),
    frame(
      say('config-servers'),
      cards(({ group }) => group === 'cfg'),
    ),
  );
  return html(
    'div',
    { class: nodes.length > CROWD ? 'sharded crowded' : 'sharded' },
    top,
    side(0),
    side(1),
    html('div', { class: 'clients' }, clients),
  );
}

export class Picture {
  /** @type {Record<string, Box>} */
  #boxes = {};
  /** @type {Map<string, Box>} the envelopes by message and copy, so that each stays where it is */
  #places = new Map();
  #size = '';

  /** @param {string} id of the element that the picture fills */
  constructor(id) {
    this.id = id;
    this.wires = /** @type {SVGElement} */ (svg('svg', { class: 'wires', 'aria-hidden': 'true' }));
    this.mail = /** @type {HTMLElement} */ (html('div', { role: 'group', 'aria-label': say('in-flight') }));
    this.stage = /** @type {HTMLElement} */ (
      html('div', { class: 'stage' }, this.mail, html('div', { id: `${id}-nodes`, class: 'nodes' }), this.wires)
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
    this.wires.replaceChildren(...links(nodes, this.#boxes), ...handovers(nodes, this.#boxes));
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

  /** Chooses the largest scale at which all cards fit, and measures them. */
  #fit() {
    const { offsetWidth: width, offsetHeight: height } = part(this.id);
    const cards = /** @type {HTMLElement[]} */ ([...this.stage.querySelectorAll('.node')]);
    const fits = SCALES.filter(
      (scale) => scale <= 1 || cards.length * AREA_PER_NODE * scale ** 2 <= width * height,
    ).some((scale) => {
      this.stage.style.cssText = `min-width:${(width - 1) / scale}px;min-height:${(height - 1) / scale}px;scale:${scale}`;
      return this.stage.offsetWidth * scale <= width && this.stage.offsetHeight * scale <= height;
    });
    part(this.id).style.overflow = fits ? 'clip' : 'auto';
    this.#boxes = Object.fromEntries(
      cards.map((each) => [
        each.dataset.node,
        {
          x: each.offsetLeft + each.offsetWidth / 2,
          y: each.offsetTop + each.offsetHeight / 2,
          width: each.offsetWidth,
          height: each.offsetHeight,
        },
      ]),
    );
  }

  /**
   * @param {Position} position
   * @param {Position | undefined} other an envelope that this position lacks is marked
   * @param {Scene} scene
   */
  #drawEnvelopes({ messages, moreMessages }, other, { offers }) {
    const [before, hasSameSize] = [this.#places, this.#size === this.stage.style.cssText];
    [this.#places, this.#size] = [new Map(), this.stage.style.cssText];
    const area = { width: this.stage.offsetWidth, height: this.stage.offsetHeight, cards: Object.values(this.#boxes) };
    this.mail.replaceChildren();
    const unplaced = messages.filter((message, number) => {
      const [from, to] = [this.#boxes[message.from], this.#boxes[message.to]];
      if (!from || !to || number >= MAX_ENVELOPES) return true;
      const key = `${message.from} ${message.to} ${message.id} ${number - messages.findIndex(({ id }) => id === message.id)}`;
      const element = this.mail.appendChild(envelope(message, offers));
      if (other?.messages.every((each) => !looksAlike(each, message))) element.classList.add('changed');
      const size = { width: element.offsetWidth, height: element.offsetHeight };
      const place = freePlace(
        size,
        [from, to],
        { ...area, envelopes: [...this.#places.values()] },
        hasSameSize ? before.get(key) : undefined,
      );
      if (!place) return this.mail.removeChild(element);
      this.#places.set(key, place);
      Object.assign(element.style, at(place));
      const path = this.wires.appendChild(route(from, place, to, looksOf(message)));
      ['pointerenter', 'pointerleave', 'focusin', 'focusout'].forEach((type, order) =>
        element.addEventListener(type, () => path.classList.toggle('pointed', order % 2 === 0)),
      );
      if (!before.has(key)) move(element, [{ ...at(edgeOf(from, place)), scale: 0.3, opacity: 0 }, {}]);
      return false;
    });
    const choices = unplaced.map((message) => ({
      label: `${message.from}→${message.to} ${message.label.title}`,
      line: `deliver ${message.selector}`,
      identity: identityOf(message),
    }));
    this.mail.append(menuButton(choices, say('more-messages', { count: unplaced.length + moreMessages })) ?? '');
  }

  /**
   * Lets the envelopes that an action delivers fly to their receivers, and one that it drops fall.
   *
   * @param {string} line
   */
  async depart(line) {
    const [verb, ...words] = line.split(' ');
    const flights = [...this.mail.querySelectorAll('.envelope')].map((element) => {
      const selector = element.getAttribute('data-selector') ?? '';
      const [from, to] = selector.split(' ');
      const isAmong =
        verb === 'run' || (verb === 'settle' && (!words.length || (words.includes(from) && words.includes(to))));
      const isNamed = ['deliver', 'drop'].includes(verb) && selector === words.join(' ');
      if (!isNamed && !(isAmong && !element.matches('.held'))) return undefined;
      const end =
        verb === 'drop' || element.matches('.ineffective')
          ? { marginTop: '50px', rotate: '20deg' }
          : { ...at(this.#boxes[to]), scale: 0.4 };
      return move(element, [{}, { opacity: 1, offset: 0.8 }, { ...end, opacity: 0 }], { fill: 'forwards' });
    });
    await Promise.all(flights);
  }

  /**
   * Shows the messages that have come and gone within the last action, one after the other.
   *
   * @param {Position} position
   */
  replay({ steps }) {
    const { effects, event: start } = steps[steps.length - 1];
    const arrivals = effects.filter(
      ({ arrival, event }, number) => arrival && arrival.sent > start && event !== effects[number - 1]?.event,
    );
    arrivals
      .filter(({ kind }, number) => number < MAX_REPLAYED || kind === 'chunk')
      .forEach(({ node, kind, arrival }, number) => {
        const [from, to] = [this.#boxes[arrival?.from ?? ''], this.#boxes[node]];
        if (!from || !to) return;
        const element = this.mail.appendChild(html('div', { class: `passing about-${kind}` }, icon(kind === 'chunk')));
        const frames = [edgeOf(from, to), edgeOf(to, from)].map((point) => ({ ...at(point), opacity: 1 }));
        move(element, frames, {
          delay: (number * FLIGHT_MILLIS) / 2,
          duration: FLIGHT_MILLIS * (kind === 'chunk' ? 3 : 1),
        }).then(() => element.remove());
      });
  }
}
