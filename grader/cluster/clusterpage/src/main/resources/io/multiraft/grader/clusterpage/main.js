// SPDX-License-Identifier: Apache-2.0
// Asks for the view of the cluster while the page is visible, draws it, and sends the user's actions.

import { endOfClick } from '../pageserver/clicks.js';
import { part, redraw } from '../pageserver/redraw.js';
import { say } from '../timeline/messages.js';
import { drawActions } from './actions.js';
import { fetchView, perform, withoutCluster } from './api.js';
import { drawArrows } from './arrows.js';
import { drawCharts } from './charts.js';
import { drawClient, drawControls, fields } from './client.js';
import { drawGroups, drawLegend } from './groups.js';
import { drawEvents, drawVersions, timeOf } from './history.js';
import { drawTour } from './tour.js';

/** @typedef {import('./api.js').LoggedAction} LoggedAction */

const REFRESH_MILLIS = 250;

/** Above this rate, somebody measures the cluster. The browser shares the processor with it, so it draws less often. */
const BUSY_COMMANDS_PER_SECOND = 500;
const BUSY_REFRESH_MILLIS = 2000;
/** An action is usually in the cluster's own list sooner than this. */
const ACCEPTANCE_MILLIS = 500;
/** Another cluster on the same port has another token. */
const KEY_OF_UNACCEPTED = `unaccepted${location.hash}`;

/** @type {import('./api.js').View | undefined} */
let view;
let viewMillis = 0;
/** @type {'stopped' | 'unknown' | undefined} what has become of the cluster since the last view */
let loss;
/** @type {LoggedAction[]} the actions that the cluster has not accepted, so that its own list lacks them */
const unaccepted = JSON.parse(sessionStorage.getItem(KEY_OF_UNACCEPTED) ?? '[]');
/** @type {Set<LoggedAction>} the actions that were sent after the last view was requested */
const sent = new Set();
/** @type {number | undefined} the bucket that the user is about to move */
let selectedBucket;
let lastRefresh = 0;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let timer;

/** @param {import('./api.js').ActionLog} log */
function withUnaccepted({ entries, omitted }) {
  const overdue = [...sent].filter(({ timeMillis }) => Date.now() - timeMillis >= ACCEPTANCE_MILLIS);
  const all = [...overdue, ...unaccepted, ...entries];
  const finished = all.filter(({ result }) => result).sort((one, other) => other.timeMillis - one.timeMillis);
  return { entries: [...all.filter(({ result }) => !result), ...finished], omitted };
}

function draw() {
  if (!view) return;
  const shown = loss ? withoutCluster(view, loss) : view;
  const isSharded = shown.configGroup !== null;
  const route = shown.actions.entries.find(({ result }) => result?.route)?.result?.route;
  document.body.classList.toggle('single', !isSharded);
  document.body.classList.toggle('lost', Boolean(loss));
  drawControls(shown);
  drawClient(shown.load);
  drawGroups(shown, { route, bucket: selectedBucket });
  drawLegend(isSharded);
  drawVersions(shown.configs);
  drawCharts(shown.samples);
  drawTour(history.state?.tourStep ?? 0, isSharded);
  drawActions(withUnaccepted(shown.actions));
  drawEvents(shown.events);
  drawArrows(shown);
  for (const button of document.querySelectorAll('#controls button, #picture button')) {
    button.toggleAttribute('disabled', Boolean(loss));
  }
}

async function refresh() {
  clearTimeout(timer);
  if (document.hidden || loss === 'stopped') return;
  const number = ++lastRefresh;
  const sentBefore = [...sent];
  const reply = await fetchView();
  await endOfClick();
  if (number !== lastRefresh) return;
  const isBusy = 'samples' in reply && (reply.samples.at(-1)?.perSecond ?? 0) > BUSY_COMMANDS_PER_SECOND;
  timer = setTimeout(refresh, isBusy || 'message' in reply ? BUSY_REFRESH_MILLIS : REFRESH_MILLIS);
  if (!('ok' in reply)) sentBefore.forEach((action) => sent.delete(action));
  if ('samples' in reply) {
    [view, viewMillis, loss] = [reply, Date.now(), undefined];
    redraw('problem');
  } else if ('stopped' in reply) {
    [view, loss] = [view && { ...view, actions: reply.actions }, 'stopped'];
    redraw('problem', reply.message);
  } else {
    loss = 'unknown';
    redraw('problem', reply.message, view && ` ${say('as-of', { time: timeOf(viewMillis) })}`);
  }
  draw();
  document.body.dataset.ready ??= 'true';
}

/**
 * @param {import('./api.js').Action} action
 * @param {string} title names the action if the cluster does not accept it
 */
async function act(action, title) {
  selectedBucket = undefined;
  const row = { timeMillis: Date.now(), title, result: null };
  sent.add(row);
  setTimeout(draw, ACCEPTANCE_MILLIS + REFRESH_MILLIS);
  const reply = await perform(action);
  if (!reply.ok) {
    sent.delete(row);
    const status = reply.isUnanswered ? 'unknown' : 'failed';
    unaccepted.unshift({ timeMillis: Date.now(), title, result: { status, message: reply.message } });
    sessionStorage.setItem(KEY_OF_UNACCEPTED, JSON.stringify(unaccepted));
    draw();
  }
  part('result').scrollTop = 0;
  await refresh();
}

document.addEventListener('click', ({ target }) => {
  const button = target instanceof Element ? target.closest('button') : null;
  const { request, bucket, step } = button?.dataset ?? {};
  if (request) act(JSON.parse(request), button?.textContent ?? '');
  if (step) history.pushState({ tourStep: Number(step) }, ''); // so Back and a reload both work
  selectedBucket = bucket === undefined || Number(bucket) === selectedBucket ? undefined : Number(bucket);
  draw();
});

document.addEventListener('keydown', ({ key }) => {
  if (key !== 'Escape') return;
  selectedBucket = undefined;
  draw();
});

// Each field has a form of its own, so Enter reads in the field of the key, and writes only in that of the value.
part('client').addEventListener('submit', (event) => {
  event.preventDefault();
  const { key, value } = fields;
  const action = event.submitter?.getAttribute('value') === 'put' ? 'put' : 'get';
  act(action === 'put' ? { action, key, value } : { action, key }, `${say(action)} ${key.slice(0, 40)}`);
});

document.addEventListener('visibilitychange', refresh);
addEventListener('hashchange', () => location.reload());
addEventListener('popstate', draw);
addEventListener('resize', draw);
document.title = say('title');
refresh();
