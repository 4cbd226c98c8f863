// SPDX-License-Identifier: Apache-2.0
// Keeps the meaning of input that arrives while an earlier action still runs. A run file names a message by its
// position on its link, and that position changes when an earlier message leaves.

/**
 * @typedef {import('../pageserver/request.js').Action} Action
 * @typedef {import('./envelopes.js').Message} Message
 * @typedef {import('./picture.js').Position} Position
 */

/**
 * What tells a message from all others, except from its own duplicates.
 *
 * @param {Message} message
 */
export function identityOf({ id, from, to, text }) {
  return `${id} ${from} ${to} ${text}`;
}

/**
 * An action on a message, with all that is needed to find the message again.
 *
 * @param {string} verb
 * @param {Message} message
 */
export function messageAction(verb, message) {
  return { line: `${verb} ${message.selector}`, verb, selector: message.selector, identity: identityOf(message) };
}

/**
 * Finds a message of an earlier position again. Among its duplicates, the one that has kept its place is preferred.
 *
 * @param {Position} position
 * @param {string} identity
 * @param {string} selector how a run file has named the message in the earlier position
 * @returns {Message | undefined}
 */
export function findMessage(position, identity, selector) {
  const copies = position.messages.filter((message) => identityOf(message) === identity);
  return copies.find((copy) => copy.selector === selector) ?? copies.at(-1);
}

/**
 * Expresses an action in the terms of the position in which it is performed.
 *
 * @param {Action} action
 * @param {Position} position
 * @returns {Action | undefined} undefined if its message is no longer in flight
 */
export function resolveAction(action, position) {
  if (action.identity) {
    const message = findMessage(position, String(action.identity), String(action.selector));
    return message && { action: action.action, line: `${action.verb} ${message.selector}` };
  }
  if (action.action === 'fork' && action.by) {
    const event = Number(action.by) < 0 ? position.origin?.previousEvent : position.origin?.next?.event;
    return { action: 'fork', event: event ?? position.events };
  }
  return action;
}
