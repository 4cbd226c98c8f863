// SPDX-License-Identifier: Apache-2.0
// The short labels of the events that tell the story of a failure.

import { say } from './messages.js';
import { Run } from './run.js';

/** @typedef {{kind: string, text: string}} StoryMark */
/** @typedef {{label?: string, method: string, text?: string, reply?: boolean, topic?: string, to: number}} StoryMessage */

/** The first of these marks says best what an event has done. */
const TELLING_MARKS = ['crash', 'refusal', 'snapshot', 'config', 'apply', 'result', 'call', 'leader'];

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
  /** @type {import('./evidence.js').BucketChange[]} */
  const changes = run.bucketChanges;
  const statusChange = changes.find((each) => each.event === index && each.bucket === run.story.bucket)?.words;
  const answers = run.answersOf(index);
  const change = markOf('apply') ? markOf('value') : markOf('append');
  const consequence = statusChange ?? (answers ? undefined : (sentMessage(run, index) ?? change ?? silence));
  return [action, consequence, answers, count].filter(Boolean).join(' · ');
}
