// SPDX-License-Identifier: Apache-2.0
// What has happened: the versions of the configuration, and the events.

import { redraw } from '../pageserver/redraw.js';
import { html } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

/** @param {number} millis */
export function timeOf(millis) {
  return TIME.format(millis);
}

/** @param {import('./api.js').Configuration[]} configs the newest first */
export function drawVersions(configs) {
  const rows = configs.map(({ version, owners, bucketCount }) => {
    const before = configs.find((other) => other.version === version - 1);
    const cells = owners.map((gid, bucket) =>
      html('td', { class: before && before.owners[bucket] !== gid ? 'changed' : '' }, gid ? String(gid) : '–'),
    );
    return html(
      'tr',
      {},
      html('th', {}, say('at-version', { version })),
      cells,
      bucketCount > owners.length ? html('th', {}, '…') : '',
    );
  });
  const head = html(
    'tr',
    {},
    html('th', {}, say('bucket-column')),
    (configs[0]?.owners ?? []).map((gid, bucket) => html('th', {}, String(bucket))),
  );
  redraw(
    'versions',
    html('h2', {}, say('versions')),
    html('div', {}, html('table', {}, html('thead', {}, head), html('tbody', {}, rows))),
  );
}

/** @param {import('./api.js').ClusterEvent[]} events the newest first */
export function drawEvents(events) {
  const lines = events.map(({ timeMillis, kind, text }) =>
    html('li', { class: kind }, html('time', {}, timeOf(timeMillis)), html('span', {}, text)),
  );
  redraw('events', html('h2', {}, say('events')), html('ul', {}, lines));
}
