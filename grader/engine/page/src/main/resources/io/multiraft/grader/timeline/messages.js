// SPDX-License-Identifier: Apache-2.0
// The words of the page. They are the entries `page.ui.*` of the catalogue, which the page contains as data.

/** @type {Record<string, string>} */
const PATTERNS = JSON.parse(document.getElementById('messages')?.textContent ?? '{}');

/**
 * The words of a message. Values are only inserted, never interpreted.
 *
 * @param {string} key the key without `page.ui.`
 * @param {Record<string, string | number>} [values] the values by the names of the parameters
 * @returns {string}
 */
export function say(key, values = {}) {
  return PATTERNS[key].replace(/\{([a-z]\w*)(?:\|([^|{}]*)\|([^|{}]*))?\}/g, (placeholder, name, singular, plural) => {
    if (singular === undefined) return String(values[name]);
    return values[name] === 1 ? singular : plural;
  });
}

/**
 * The name of a role of Raft. The code under test may report one that does not exist.
 *
 * @param {string} role
 */
export function roleName(role) {
  return ['follower', 'candidate', 'leader'].includes(role) ? say(`legend-${role}`) : role;
}
