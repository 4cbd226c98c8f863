// SPDX-License-Identifier: Apache-2.0
// Connects the code panel to the page of `./lab explore`. The server repeats the run to record a range of events.

import { actionButton, part } from '../pageserver/redraw.js';
import { markOrigin, showCode } from '../timeline/code-panel.js';
import { say } from '../timeline/messages.js';
import { rowsBefore } from '../timeline/origins.js';
import { stepUnless, withKey } from './controls.js';
import { ask } from './server.js';

/**
 * @typedef {import('../timeline/code-panel.js').CodeEvent} CodeEvent
 * @typedef {{
 *   lanes: {name: string}[],
 *   events: CodeEvent[],
 *   listing: import('../timeline/code-panel.js').Listing,
 * }} RecordedEvents
 * @typedef {import('./texts.js').View} View
 */

/** The position of a run that hangs is that before its last action, so more events than it has are requested. */
const EVENTS_OF_UNFINISHED_ACTION = 100;

/** The search for the origin of a value gives up after this many ranges, because each one repeats the run. */
const MAX_SEARCHED_RANGES = 25;

export class ExploreCode {
  /** @type {RecordedEvents} */
  #recorded = { lanes: [], events: [], listing: { methods: [] } };
  #index = -1;
  #lastEvent = 0;
  /** @type {View | undefined} */
  #view;

  /** The event whose code is shown. */
  selection() {
    const event = this.#recorded.events[this.#index];
    return event && { number: event.number, node: this.#nodeOf(event) };
  }

  /** @param {CodeEvent} event */
  #nodeOf({ lane }) {
    return lane === undefined ? '' : this.#recorded.lanes[lane].name;
  }

  /** @param {number} event the last one of the range */
  async #load(event) {
    const reply = await ask({ action: 'code', event });
    this.#recorded = { lanes: [], events: [], listing: { methods: [], problem: reply.message }, ...reply.code };
  }

  /** @param {(event: CodeEvent, index: number) => boolean} condition */
  #handlers(condition) {
    const { events } = this.#recorded;
    return [...events.keys()].filter((index) => events[index].name && condition(events[index], index));
  }

  /**
   * If the run has changed, shows the last event in its history, or the one that has ended it.
   *
   * @param {View} view
   */
  async follow(view) {
    if (view === this.#view) return;
    this.#view = view;
    const { events, end, steps } = view.position;
    await this.#load(end ? events + EVENTS_OF_UNFINISHED_ACTION : events);
    const last = this.#handlers(() => true).at(-1) ?? -1;
    this.#lastEvent = this.#recorded.events[last]?.number ?? events;
    const lastEffect = steps
      .at(-1)
      ?.effects.filter(({ node }) => node)
      .at(-1);
    if (lastEffect && !end) await this.select(lastEffect.event, lastEffect.node);
    else this.#show(last);
  }

  /**
   * Shows the last handler of a node up to an event. A message can leave later than its handler, when a disk has
   * synced.
   *
   * @param {number} number
   * @param {string} node
   */
  async select(number, node) {
    const find = () => this.#handlers((event) => event.number <= number && this.#nodeOf(event) === node).at(-1) ?? -1;
    const known = this.#recorded.events[find()];
    if (known?.number !== number || (known.ranCode && !known.code)) await this.#load(number);
    this.#show(find());
  }

  /** @param {number} direction 1 for the next event, -1 for the previous one */
  async step(direction) {
    const nearest = (/** @type {number[]} */ indexes) => indexes.at(direction > 0 ? 0 : -1);
    let found = nearest(this.#handlers((event, index) => Math.sign(index - this.#index) === direction));
    const current = this.selection()?.number ?? 0;
    for (let end = current + direction; found === undefined && end >= 0 && end <= this.#lastEvent; end += direction) {
      await this.#load(end);
      found = nearest(this.#handlers(({ number }) => Math.sign(number - current) === direction));
    }
    await this.#showWithCode(found ?? this.#index);
  }

  /** @param {import('../timeline/origins.js').FieldQuestion} question about the fields after the last action */
  async showOrigin(question) {
    let end = this.#lastEvent;
    for (let range = 1; end >= 0; range++) {
      await this.#load(end);
      const { events, lanes } = this.#recorded;
      const lane = lanes.findIndex(({ name }) => name === question.node);
      const origin = rowsBefore(events, lane, events.length, 'variables').get(question.name);
      end = Math.min(end, events[0]?.number ?? 0) - 1;
      if (origin?.isCertain || range === MAX_SEARCHED_RANGES || end < 0) {
        await this.#showWithCode(origin?.isCertain ? origin.origin : this.#handlers(() => true)[0]);
        if (events.length) markOrigin(part('code'), question.name, Boolean(origin?.isCertain));
        return;
      }
    }
  }

  /** @param {number} index a range may have had no room for the code of this event */
  async #showWithCode(index) {
    const event = this.#recorded.events[index];
    if (event?.ranCode && !event.code) await this.select(event.number, this.#nodeOf(event));
    else this.#show(index);
  }

  /** @param {number} index */
  #show(index) {
    this.#index = index;
    const event = this.#recorded.events[index];
    if (!event) {
      showCode(part('code'), this.#recorded.listing, undefined, say('code'));
      return;
    }
    const isFirst = index === 0 && event.number === 0;
    const isLast = event.number >= this.#lastEvent && index === this.#handlers(() => true).at(-1);
    const buttons = [
      withKey('k', actionButton(say('code-previous'), { action: 'step-code', by: -1 }, stepUnless(isFirst))),
      withKey('j', actionButton(say('code-next'), { action: 'step-code', by: 1 }, stepUnless(isLast))),
    ];
    const words = say('event-of', { actor: this.#nodeOf(event), words: event.name ?? '' });
    showCode(part('code'), this.#recorded.listing, event, say('code-event', { number: event.number, words }), buttons);
  }
}
