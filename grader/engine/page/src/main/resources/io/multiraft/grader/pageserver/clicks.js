// SPDX-License-Identifier: Apache-2.0
// Makes each click one action, and the one that the user has seen. Importing this module is enough for the first.
// A button with `data-repeats` only takes a step that can be taken back, such as Undo, so each of its clicks counts.

/** @param {?EventTarget} target */
export function repeats(target) {
  return target instanceof Element && target.closest('[data-repeats]') !== null;
}

/** @param {Event} event */
function ignore(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

// The second click of a double click would hit whatever the first one has put in that place.
addEventListener('click', (event) => event.detail > 1 && !repeats(event.target) && ignore(event), { capture: true });
addEventListener(
  'keydown',
  (event) => event.repeat && event.key === 'Enter' && !repeats(event.target) && ignore(event),
  {
    capture: true,
  },
);

/** @type {Promise<void>} */
let click = Promise.resolve();

/** Resolves when no button is pressed. A button that is redrawn before it is released may do something else, or nothing. */
export function endOfClick() {
  return click;
}

document.addEventListener('pointerdown', ({ target, button }) => {
  if (button !== 0 || !(target instanceof Element) || !target.closest('button:enabled')) return;
  click = new Promise((resolve) => {
    const listeners = new AbortController();
    const end = () => {
      listeners.abort();
      setTimeout(resolve); // the click follows the release
    };
    for (const type of ['pointerup', 'pointercancel', 'contextmenu', 'blur']) {
      window.addEventListener(type, end, { signal: listeners.signal });
    }
  });
});
