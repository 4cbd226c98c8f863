// SPDX-License-Identifier: Apache-2.0
// Updates a part of the page. Elements stay in place where they can, so that a click or the focus survives an update.
// For this reason, buttons have no listeners: `main.js` reads from their attributes what they do.

import { html } from '../timeline/elements.js';

/**
 * @param {Element} old
 * @param {Element} fresh
 */
function update(old, fresh) {
  for (const name of old.getAttributeNames()) {
    const isUsersChoice = name === 'open' && old instanceof HTMLDetailsElement;
    if (!fresh.hasAttribute(name) && !isUsersChoice) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  updateChildren(old, [...fresh.childNodes]);
}

/**
 * @param {Element} parent
 * @param {Node[]} children
 */
function updateChildren(parent, children) {
  children.forEach((fresh, position) => {
    const old = parent.childNodes[position];
    if (!old) parent.append(fresh);
    else if (old.nodeName !== fresh.nodeName) old.replaceWith(fresh);
    else if (old instanceof Element && fresh instanceof Element) update(old, fresh);
    else if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
  });
  while (parent.childNodes.length > children.length) parent.lastChild?.remove();
}

/** @param {string} id */
export function part(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * @param {string} id
 * @param {...(Node | string | undefined)} content
 */
export function redraw(id, ...content) {
  updateChildren(part(id), [...html('div', {}, ...content).childNodes]);
}

/**
 * A button that sends an action.
 *
 * @param {string} label
 * @param {import('./request.js').Action} action
 * @param {Record<string, string>} [attributes]
 * @returns {HTMLElement}
 */
export function actionButton(label, action, attributes = {}) {
  return html(
    'button',
    { type: 'button', 'data-action': action.action, 'data-request': JSON.stringify(action), ...attributes },
    label,
  );
}
