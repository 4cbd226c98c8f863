// SPDX-License-Identifier: Apache-2.0
// Asks for the view of the cluster while the page is visible, draws it, and sends the user's actions.

import { part, redraw } from '../pageserver/redraw.js';
import { say } from '../timeline/messages.js';
import { fetchView, perform } from './api.js';
import { drawArrows } from './arrows.js';
import { drawCharts } from './charts.js';
import { drawClient, drawControls, drawResult } from './client.js';
import { drawGroups, drawLegend } from './groups.js';
import { drawEvents, drawVersions } from './history.js';
import { drawTour } from './tour.js';

const REFRESH_MILLIS = 250;

/** Above this rate, somebody measures the cluster. The browser shares the processor with it, so it draws less often. */
const BUSY_COMMANDS_PER_SECOND = 500;
const BUSY_REFRESH_MILLIS = 2000;

/** @type {import('./api.js').View | undefined} */
let view;
/** @type {import('./api.js').Result | 'waiting' | undefined} */
let result;
/** @type {number | undefined} the bucket that the user is about to move */
let selectedBucket;
let tourStep = 0;
let lastAction = 0;
let lastRefresh = 0;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let timer;

function draw() {
  if (!view) return;
  const isSharded = view.configGroup !== null;
  const route = typeof result === 'object' ? result.route : undefined;
  document.body.classList.toggle('single', !isSharded);
  drawControls(view);
  drawClient(view.load);
  drawGroups(view, { route, bucket: selectedBucket });
  drawLegend(isSharded);
  drawVersions(view.configs);
  drawCharts(view.samples);
  drawTour(tourStep, isSharded);
  drawResult(result);
  drawEvents(view.events);
  drawArrows(view, route);
}

async function refresh() {
  clearTimeout(timer);
  if (document.hidden) return;
  const number = ++lastRefresh;
  const reply = await fetchView();
  if (number !== lastRefresh) return;
  const isBusy = 'samples' in reply && (reply.samples.at(-1)?.perSecond ?? 0) > BUSY_COMMANDS_PER_SECOND;
  timer = setTimeout(refresh, isBusy || 'message' in reply ? BUSY_REFRESH_MILLIS : REFRESH_MILLIS);
  redraw('problem', 'message' in reply ? reply.message : undefined);
  if ('samples' in reply) view = reply;
  draw();
  document.body.dataset.ready ??= 'true';
}

/** @param {import('./api.js').Action} action */
async function act(action) {
  const number = ++lastAction;
  result = 'waiting';
  selectedBucket = undefined;
  draw();
  const reply = await perform(action);
  if (number === lastAction || result !== 'waiting') result = reply;
  draw();
  await refresh();
}

document.addEventListener('click', ({ target }) => {
  const { request, bucket, step } = (target instanceof Element && target.closest('button')?.dataset) || {};
  if (request) act(JSON.parse(request));
  if (step) tourStep = Number(step);
  selectedBucket = bucket === undefined || Number(bucket) === selectedBucket ? undefined : Number(bucket);
  draw();
});

part('client').addEventListener('submit', (event) => {
  event.preventDefault();
  const fields = new FormData(/** @type {HTMLFormElement} */ (event.target));
  const [key, value] = [String(fields.get('key')), String(fields.get('value'))];
  act(event.submitter?.getAttribute('value') === 'get' ? { action: 'get', key } : { action: 'put', key, value });
});

document.addEventListener('visibilitychange', refresh);
addEventListener('hashchange', () => location.reload());
addEventListener('resize', draw);
document.title = say('title');
refresh();
