// SPDX-License-Identifier: Apache-2.0
// The reader's place is in the address, so that Back, a reload and a link return to it.

/** The kinds of events that the simulation counts. The others have the number of the last such event. */
const COUNTED_KINDS = ['message', 'timer', 'task', 'start', 'direct'];

export class PageAddress {
  /** @param {{events: {number: number, kind: string}[], keyEvents: number[]}} run */
  constructor(run) {
    this.run = run;
    /** @type {string | undefined} how the reader has come to the present place, if it was by a step */
    this.lastStep = undefined;
  }

  /**
   * The events with a number of the trace. The first one is the one that a report means.
   *
   * @param {number} number
   */
  #eventsWith(number) {
    const { events, keyEvents } = this.run;
    const rank = (/** @type {number} */ index) =>
      !COUNTED_KINDS.includes(events[index].kind) ? 2 : keyEvents.includes(index) ? 0 : 1;
    return [...events.keys()].filter((index) => events[index].number === number).sort((a, b) => rank(a) - rank(b));
  }

  /**
   * The place in the address. If the page has no event with its number, `event` is the last one before it, and
   * `missing` is that number.
   */
  read() {
    this.lastStep = undefined;
    const parameters = new URLSearchParams(location.hash.slice(1));
    const [, number, copy = 1] = (/^(\d+)(?:\.(\d+))?$/.exec(parameters.get('event') ?? '') ?? []).map((digits) =>
      digits === undefined ? undefined : Number(digits),
    );
    const list = (/** @type {string} */ name) => parameters.get(name)?.split(' ') ?? [];
    const filters = {
      level: parameters.get('show'),
      subject: parameters.get('follow'),
      hiddenKinds: list('without'),
      hiddenLanes: list('hide').map(Number),
      toggledGroups: list('groups'),
      isFolded: parameters.has('folded'),
    };
    if (number === undefined) return { ...filters, event: undefined, missing: undefined };
    const events = this.#eventsWith(number);
    if (events.length) return { ...filters, event: events[copy - 1] ?? events[0], missing: undefined };
    const earlier = this.run.events.filter((event) => event.number < number).length;
    return { ...filters, event: Math.max(0, earlier - 1), missing: number };
  }

  /**
   * Back returns to the place before this one. A series of equal steps, such as with the arrow keys, counts as one.
   *
   * @param {number} event
   * @param {Record<string, string | undefined>} filters those that the reader has changed
   * @param {string} [step] the kind of step that has led here; `load` never adds to the history
   */
  write(event, filters, step) {
    const { number } = this.run.events[event];
    const copy = this.#eventsWith(number).indexOf(event) + 1;
    const parameters = new URLSearchParams({ event: copy === 1 ? `${number}` : `${number}.${copy}` });
    for (const [name, value] of Object.entries(filters)) {
      if (value) parameters.set(name, value);
    }
    const hash = `#${parameters}`;
    if (hash === location.hash) return;
    if (step === 'load' || (step && step === this.lastStep)) history.replaceState(null, '', hash);
    else history.pushState(null, '', hash);
    this.lastStep = step;
  }
}
