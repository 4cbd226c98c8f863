// SPDX-License-Identifier: Apache-2.0
// The short labels of the events that tell the story of a failure.

import { say } from './messages.js';
import { Run } from './run.js';

/** @typedef {{kind: string, text: string}} StoryMark */
/** @typedef {{label?: string, method: string, text?: string, reply?: boolean, topic?: string, to: number}} StoryMessage */

/** The first of these marks says best what an event has done. */
const TELLING_MARKS = ['refusal', 'snapshot', 'config', 'apply', 'result', 'call', 'leader'];

/**
 * What an event has done to the status of the story's bucket; undefined if nothing.
 *
 * @param {Run} run
 * @param {number} index
 */
function statusChange(run, index) {
  const { bucket } = run.story;
  /** @type {import('./evidence.js').BucketChange[]} */
  const all = run.bucketChanges;
  const change = all.find((each) => each.event === index && each.bucket === bucket);
  if (!change) return undefined;
  const earlier = all.filter((each) => each.event < index && each.bucket === bucket);
  const before = earlier.filter(({ gid }) => gid === change.gid).at(-1)?.status ?? 'absent';
  const lacksData =
    change.status === 'serving' && before === 'absent' && earlier.some(({ status }) => status === 'serving');
  if (lacksData && !run.omission) return say('story-serving-without-data', { bucket });
  return say(`story-${['serving', 'pulling', 'frozen'].includes(change.status) ? change.status : 'absent'}`, {
    bucket,
  });
}

/**
 * The name of a message without the details in its parentheses.
 *
 * @param {StoryMessage} message
 */
function titleOf(message) {
  if (Run.isCall(message) && message.text) return message.text; // there is no RPC to name
  return (message.label ?? message.method).replace(/ \(.*\)$|（.*）$/, '');
}

/**
 * The last message that an event has sent, if possible one that belongs to the story.
 *
 * @param {Run} run
 * @param {number} index
 */
function sentMessage(run, index) {
  /** @type {StoryMessage[]} */
  const sent = run.serviceMessagesOf(index);
  const message =
    sent.filter((each) => !run.isAside(each)).at(-1) ?? sent.filter(({ topic }) => topic !== 'query').at(-1);
  if (!message) return undefined;
  const words = run.isAside(message) ? (message.label ?? message.method) : titleOf(message);
  return say(message.reply ? 'replies-to' : 'sends-to', {
    message: words,
    content: words,
    receiver: run.nameOf(message.to),
  });
}

/**
 * What a marked event means for the failure: what has happened, one consequence, and how often.
 *
 * @param {Run} run
 * @param {number} index
 * @returns {string}
 */
export function headline(run, index) {
  const event = run.events[index];
  const count =
    event.repeats && say(run.omission ? 'story-repeats-at-least' : 'story-repeats', { count: event.repeats });
  if (!run.story?.isComplete || run.operationAt(index)?.to === index)
    return [count, run.outcome(index) || run.trigger(index)].filter(Boolean).join(' · ');
  /** @type {StoryMark[]} */
  const marks = event.marks ?? [];
  const markOf = (/** @type {string} */ wanted) => marks.find(({ kind }) => kind === wanted)?.text;
  const received = run.messages[event.message];
  const trigger = received?.label
    ? say(received.reply ? 'story-reply' : 'call-arrives', { content: titleOf(received) })
    : run.trigger(index);
  const action = event.kind === 'start' ? event.name : (TELLING_MARKS.map(markOf).find(Boolean) ?? trigger);
  const silence = event.kind === 'timer' && !run.sentIn.has(index) ? say('story-sends-nothing') : undefined;
  const consequence = statusChange(run, index) ?? sentMessage(run, index) ?? markOf('append') ?? silence;
  return [action, consequence, count].filter(Boolean).join(' · ');
}
