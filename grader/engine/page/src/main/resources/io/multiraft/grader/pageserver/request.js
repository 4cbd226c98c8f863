// SPDX-License-Identifier: Apache-2.0
// Sends a request to the `PageServer`, with the token from the address of the page.

import { say } from '../timeline/messages.js';

/** @typedef {{action: string} & Record<string, string | number | boolean>} Action */

/**
 * @param {string} path
 * @param {RequestInit} options
 * @returns {Promise<any>} the reply; `ok` is false if the request was refused, or if it `isUnanswered`
 */
export async function request(path, options) {
  try {
    const response = await fetch(path, { ...options, headers: { Authorization: `Bearer ${location.hash.slice(1)}` } });
    return await response.json();
  } catch {
    return { ok: false, isUnanswered: true, message: say('no-connection') };
  }
}
