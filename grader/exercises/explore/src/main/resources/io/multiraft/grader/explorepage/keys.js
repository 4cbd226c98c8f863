// SPDX-License-Identifier: Apache-2.0
// The keyboard: the shortcuts of buttons and envelopes, and the arrow keys.

import { repeats } from '../pageserver/clicks.js';
import { part } from '../pageserver/redraw.js';

/** The buttons that deliver the messages of the picture. */
export function envelopes() {
  return /** @type {HTMLElement[]} */ ([...part('picture').querySelectorAll('.envelope > :first-child')]);
}

/**
 * Moves the focus through the open menu, or else through the envelopes.
 *
 * @param {number} step
 */
function focusNext(step) {
  const all = part('menu').matches(':popover-open') ? [...part('menu').querySelectorAll('button')] : envelopes();
  const current = all.findIndex((each) => each === document.activeElement);
  all.at(current < 0 ? Math.min(step, 0) : (current + step) % all.length)?.focus();
}

/**
 * @param {(choice: import('./controls.js').Choice) => void} onChoice performs an action of an envelope's menu
 * @param {() => void} onEscape is called unless Esc closes a menu or leaves a field
 */
export function listenToKeys(onChoice, onEscape) {
  document.addEventListener('keydown', (event) => {
    const target = /** @type {HTMLElement} */ (event.target);
    const isArrow = event.key.startsWith('Arrow');
    const isInField = target.matches('input, select');
    if (event.key === 'Escape' && !part('menu').matches(':popover-open')) {
      target.blur();
      if (!isInField) onEscape();
    }
    if (event.ctrlKey || event.metaKey || event.altKey || isInField || (isArrow && target.matches('[tabindex]')))
      return;
    /** @type {import('./controls.js').Choice[]} */
    const choices = JSON.parse(target.closest('.envelope')?.querySelector('.more')?.getAttribute('data-menu') ?? '[]');
    const choice = choices.find(({ key }) => key === event.key);
    const button = [...document.querySelectorAll('button')].find(
      (each) => each.getAttribute('aria-keyshortcuts') === event.key && each.offsetWidth,
    );
    if (event.repeat && (choice || (button && !repeats(button)))) return;
    if (choice) onChoice(choice);
    else if (button) button.click();
    else if (isArrow) focusNext(['ArrowRight', 'ArrowDown'].includes(event.key) ? 1 : -1);
    else if (event.key === '/') part('line').focus();
    else return;
    event.preventDefault();
  });
}
