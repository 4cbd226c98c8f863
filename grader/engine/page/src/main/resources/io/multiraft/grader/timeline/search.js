// SPDX-License-Identifier: Apache-2.0
// Finds events by their text.

import { headline } from './story.js';

/** Chinese has no blanks between words, so those that the page puts around numbers and names must not matter. */
const withoutBlanksInChinese = (text) => text.replace(/(?<=\p{sc=Han}) +| +(?=\p{sc=Han})/gu, '');

export class Search {
  constructor(run) {
    this.run = run;
    this.matches = [];
  }

  /** Finds the events that contain `query`; if there are none, those that contain all of its words. */
  find(query) {
    const { run } = this;
    const words = query.toLowerCase().split(/\s+/).filter(Boolean);
    this.texts ??= run.events.map((event, index) => (run.keyEvents.includes(index) ? `${run.text(index)}\n${run.actorOf(index)} ${headline(run, index)}`.toLowerCase() : run.text(index))).map(withoutBlanksInChinese);
    const containing = (parts) => this.texts.flatMap((text, index) => (parts.every((part) => text.includes(part)) ? [index] : []));
    const exact = words.length ? containing([withoutBlanksInChinese(words.join(' '))]) : [];
    this.matches = exact.length || !words.length ? exact : containing(words);
    return this.matches;
  }

  /** The match after or before an event; begins again at the other end. */
  next(index, step) {
    const { matches } = this;
    if (step > 0) return matches.find((match) => match > index) ?? matches[0];
    return matches.findLast((match) => match < index) ?? matches.at(-1);
  }
}
