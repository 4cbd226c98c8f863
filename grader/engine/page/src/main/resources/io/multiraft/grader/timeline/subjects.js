// SPDX-License-Identifier: Apache-2.0
// The keys and buckets that a reader can follow through the run, and the events that touch each.

import { html } from './elements.js';
import { bucketsOfFinding, valuesOfType } from './evidence.js';
import { say } from './messages.js';

/**
 * @typedef {{id: string, label: string, bucket?: number, key?: string}} Subject
 */

const inNaturalOrder = new Intl.Collator('en', { numeric: true }).compare;

/** @param {string | number} name */
const unquoted = (name) => String(name).replace(/^"(.*)"$/s, '$1');

export class Subjects {
  /** @param {import('./run.js').Run} run */
  constructor(run) {
    this.run = run;
    /** @type {{name: string, bucket?: number}[]} */
    const keys = run.keys;
    /** @type {{bucket?: number}[]} */
    const inBuckets = [...run.bucketChanges, ...keys];
    const numbers = [...new Set(inBuckets.flatMap(({ bucket }) => bucket ?? []))].sort((a, b) => a - b);
    /** @type {Subject[]} */
    this.buckets = numbers.map((bucket) => ({ id: `bucket:${bucket}`, label: say('bucket', { bucket }), bucket }));
    /** @type {Subject[]} */
    this.keys = [...keys]
      .sort((a, b) => inNaturalOrder(a.name, b.name))
      .map(({ name: key, bucket }) => ({
        id: `key:${key}`,
        label: bucket === undefined ? say('key', { key }) : say('key-in-bucket', { key, bucket }),
        bucket,
        key,
      }));
  }

  /** @param {string | null} id */
  find(id) {
    return [...this.buckets, ...this.keys].find((subject) => subject.id === id);
  }

  /**
   * The keys and buckets that the failure names.
   *
   * @param {import('./evidence.js').Heading} heading
   */
  namedIn(heading) {
    const keys = [...valuesOfType(heading, 'key'), this.run.wrongOperation?.key ?? []].flat().map(unquoted);
    const buckets = bucketsOfFinding(this.run, heading);
    return [...this.keys, ...this.buckets].filter(({ key, bucket = -1 }) =>
      key === undefined ? buckets.includes(bucket) : keys.includes(unquoted(key)),
    );
  }

  /**
   * The choices of the list, with those that the failure names at the top.
   *
   * @param {import('./evidence.js').Heading} heading
   */
  options(heading) {
    const named = this.namedIn(heading);
    const branches = {
      'named-subjects': named,
      buckets: this.buckets.filter((subject) => !named.includes(subject)),
      'all-keys': this.keys.filter((subject) => !named.includes(subject)),
    };
    return Object.entries(branches)
      .filter(([, subjects]) => subjects.length)
      .map(([name, subjects]) =>
        html(
          'optgroup',
          { label: say(name) },
          subjects.map(({ id, label }) => html('option', { value: id }, label)),
        ),
      );
  }

  /**
   * The events that touch a bucket or any of its keys; for a key, those that touch it or change its bucket's status.
   * A restart or a snapshot touches all that the server has.
   *
   * @param {Subject} subject
   * @returns {Set<number>}
   */
  eventsOf({ key, bucket }) {
    const { run } = this;
    const keys = new Set(key ? [key] : this.keys.filter((each) => each.bucket === bucket).map((each) => each.key));
    /** @type {Map<number, boolean | undefined>} whether each lane has the bucket so far */
    const hasBucket = new Map();
    const touching = new Set();
    for (const [index, event] of run.events.entries()) {
      /** @type {{marks?: {kind: string, buckets?: number[]}[], state?: import('./notation.js').Data}} */
      const { marks = [], state = {} } = event;
      const hadBucket = hasBucket.get(event.lane);
      hasBucket.set(event.lane, state.buckets?.some((each) => each.bucket === bucket) ?? hadBucket);
      const changesValue =
        marks.some(({ kind }) => kind === 'value') && [...keys].some((name) => `value:${name}` in (event.facts ?? {}));
      const replacesState =
        run.lanes[event.lane]?.role === 'server' && marks.some(({ kind }) => ['restart', 'snapshot'].includes(kind));
      if (
        event.keys?.some((/** @type {string} */ name) => keys.has(name)) ||
        (!key && event.buckets?.includes(bucket)) ||
        marks.some((mark) => mark.buckets?.includes(bucket ?? -1)) ||
        changesValue ||
        (replacesState && (bucket === undefined || hadBucket || hasBucket.get(event.lane)))
      ) {
        touching.add(index);
      }
    }
    return touching;
  }
}
