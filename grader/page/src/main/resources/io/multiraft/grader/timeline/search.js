// SPDX-License-Identifier: Apache-2.0
// Finds events by their text.

export class Search {
  constructor(run) {
    this.run = run;
    this.matches = [];
  }

  /** Finds all events that contain every word of `query`. */
  find(query) {
    const words = query.toLowerCase().split(/\s+/).filter(Boolean);
    this.texts ??= this.run.events.map((event, index) => this.run.text(index));
    this.matches = words.length ? this.texts.flatMap((text, index) => (words.every((word) => text.includes(word)) ? [index] : [])) : [];
    return this.matches;
  }

  /** The match after or before an event; begins again at the other end. */
  next(index, step) {
    const { matches } = this;
    if (step > 0) return matches.find((match) => match > index) ?? matches[0];
    return matches.findLast((match) => match < index) ?? matches.at(-1);
  }
}
