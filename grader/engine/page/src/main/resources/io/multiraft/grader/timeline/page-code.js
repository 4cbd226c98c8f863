// SPDX-License-Identifier: Apache-2.0
// Connects the code panel to the failure page.

import { mainCalls, markOrigin, showCode } from './code-panel.js';
import { html } from './elements.js';
import { say } from './messages.js';
import { onFieldClick } from './origins.js';
import { headline } from './story.js';

export class PageCode {
  /**
   * @param {import('./run.js').Run} run
   * @param {(index: number) => void} select selects an event, or a call of a test without a network
   */
  constructor(run, select) {
    this.run = run;
    this.select = select;
    this.panel = /** @type {HTMLElement} */ (document.getElementById('code'));
    this.button = /** @type {HTMLElement} */ (document.getElementById('toggle-code'));
    this.exists = run.listing?.methods.length > 0;
    this.button.hidden = !this.exists;
    this.button.addEventListener('click', ({ detail }) => detail < 2 && this.toggle());
    this.toggle();
    onFieldClick(({ name, origin, isCertain }, usesMouse) => this.#showOrigin(name, origin, isCertain, usesMouse));
    this.panel.addEventListener('click', ({ target, detail }) => {
      const { reads, origin } = target instanceof HTMLElement ? target.dataset : {};
      if (!reads) return;
      const index = run.events.findIndex((/** @type {{anchor?: number}} */ { anchor }) => anchor === Number(origin));
      // a page may lack the beginning of its run
      this.#showOrigin(reads, Math.max(0, index), index >= 0, detail > 0);
    });
  }

  /**
   * @param {string} field
   * @param {number} origin
   * @param {boolean} isCertain
   * @param {boolean} usesMouse if so, the arrow keys go on moving through the events; otherwise they scroll the code
   */
  #showOrigin(field, origin, isCertain, usesMouse) {
    this.select(origin);
    if (this.exists) markOrigin(this.panel, field, isCertain);
    if (usesMouse) document.getElementById('diagram')?.focus({ preventScroll: true });
  }

  toggle() {
    this.panel.hidden = !this.exists || !this.panel.hidden;
    this.button.ariaPressed = String(!this.panel.hidden);
    document.body.classList.toggle('with-code', !this.panel.hidden);
  }

  /**
   * If the receiver of a message has no code, as when the test plays it, shows the code that has sent the message.
   *
   * @param {number} selected
   */
  showEvent(selected) {
    if (!this.exists) return;
    const { run } = this;
    const sender = run.messages[run.events[selected].message]?.event;
    const index = !run.events[selected].ranCode && run.events[sender]?.ranCode ? sender : selected;
    this.#show(index, selected === run.focus);
  }

  /** @param {number} index */
  #titleOf(index) {
    const { run } = this;
    const { kind, number } = run.events[index];
    if (kind === 'direct') return say('code-of-call', { number });
    const label = run.keyEvents.includes(index) ? headline(run, index) : run.outcome(index) || run.trigger(index);
    const words = say('event-of', { actor: run.actorOf(index), words: label });
    return say('code-of', { event: say('code-event', { number, words }) });
  }

  /**
   * @param {number} index
   * @param {boolean} isFocus
   * @param {Node[]} [buttons]
   */
  #show(index, isFocus, buttons) {
    const { listing, events, story } = this.run;

    /** @type {number[]} */
    const others = (isFocus && story?.alsoShown?.filter((/** @type {number} */ other) => other !== index)) || [];
    const further = others.flatMap((other) => mainCalls(listing, events[other], this.#titleOf(other)));
    showCode(this.panel, listing, events[index], this.#titleOf(index), buttons, further);
  }

  /** In a test without a network, gives each call a button. */
  connectCalls() {
    if (!this.exists) return;
    document.querySelectorAll('.direct-call').forEach((call, index) => {
      call.classList.toggle('marked', this.run.keyEvents.includes(index));
      call.prepend(html('button', { class: 'code-button', onclick: () => this.select(index) }, say('code')));
    });
  }

  /** @param {number} index */
  showCall(index) {
    if (!this.exists) return;
    document.querySelectorAll('.code-button').forEach((button, position) => {
      button.ariaPressed = String(position === index);
    });
    const others = this.run.keyEvents.filter((/** @type {number} */ marked) => marked !== index);
    const buttons = others.map((/** @type {number} */ marked) => {
      const key = marked === this.run.events.length - 1 ? 'code-last-call' : 'code-marked-call';
      return html('button', { onclick: () => this.select(marked) }, say(key, this.run.events[marked]));
    });
    this.#show(index, index === this.run.focus, buttons);
  }
}
