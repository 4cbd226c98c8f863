// SPDX-License-Identifier: Apache-2.0
// The charts of throughput and latency. Each sample is about one second; the newest is on the right.

import { redraw } from '../pageserver/redraw.js';
import { html, svg } from '../timeline/elements.js';
import { say } from '../timeline/messages.js';

const [WIDTH, HEIGHT, SAMPLES] = [200, 60, 60];

/**
 * The lowest of 1, 2, 5, 10, 20 and so on that is not below a value.
 *
 * @param {number} value
 */
function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return power * ([1, 2, 5].find((factor) => factor * power >= value) ?? 10);
}

/**
 * @param {Record<string, (number | undefined)[]>} lines the values by CSS class; a line has a gap where it has no value
 * @param {string} unit
 * @param {Record<string, string>} names the legend, by CSS class
 */
function chart(lines, unit, names = {}) {
  const top = roundUp(
    Math.max(
      0,
      ...Object.values(lines)
        .flat()
        .map((value) => value ?? 0),
    ),
  );
  const path = (/** @type {(number | undefined)[]} */ values) =>
    values
      .map((value, at) => {
        if (value === undefined) return '';
        const point = [
          (((SAMPLES - values.length + at) / (SAMPLES - 1)) * WIDTH).toFixed(1),
          (HEIGHT * (1 - value / top)).toFixed(1),
        ];
        return values[at - 1] === undefined ? `M${point}h0` : `L${point}`;
      })
      .join('');
  return html(
    'div',
    { class: 'chart' },
    html('small', {}, `${top} ${unit}`),
    html(
      'small',
      { class: 'key' },
      Object.entries(names).map(([line, name]) => html('span', { class: line }, name)),
    ),
    svg(
      'svg',
      { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none' },
      Object.entries(lines).map(([name, values]) => svg('path', { class: name, d: path(values) })),
    ),
  );
}

/** @param {import('./api.js').Sample[]} samples */
export function drawCharts(samples) {
  const last = samples.at(-1);
  const millis = (/** @type {number} */ micros) => (micros / 1000).toFixed(micros < 10_000 ? 1 : 0);
  const latencies = (/** @type {'medianMicros' | 'p99Micros'} */ name) =>
    samples.map((sample) => (sample.perSecond ? sample[name] / 1000 : undefined));
  redraw(
    'throughput',
    html('h2', {}, say('throughput')),
    html('p', {}, last?.perSecond.toFixed(0) ?? say('not-measured')),
    chart({ main: samples.map((sample) => sample.perSecond) }, '/s'),
  );
  redraw(
    'latency',
    html('h2', {}, say('latency')),
    html(
      'p',
      {},
      last?.perSecond
        ? say('latency-now', { median: millis(last.medianMicros), slowest: millis(last.p99Micros) })
        : say(last ? 'no-commands' : 'not-measured'),
    ),
    chart({ tail: latencies('p99Micros'), main: latencies('medianMicros') }, 'ms', {
      main: say('latency-median'),
      tail: say('latency-tail'),
    }),
  );
}
