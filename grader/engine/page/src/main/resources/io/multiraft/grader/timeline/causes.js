// SPDX-License-Identifier: Apache-2.0
// Why did an event happen? Follows the triggers backwards: from a message to the event that sent it, from a timer to the
// event that set it, from a restart to the crash.

/** Number of steps backwards from the violation, and from the other events that explain it. */
const STEPS_FROM_END = 8;
const STEPS_FROM_KEY_EVENT = 3;

/** The events that lead to `index`, the latest first. A periodic timer is followed only once. */
export function causesOf(run, index, maxSteps) {
  const chain = [];
  let event = run.events[index];
  while (event?.cause !== undefined && chain.length < maxSteps) {
    const cause = run.events[event.cause];
    if (event.kind === 'timer' && cause.kind === 'timer' && cause.name === event.name) break;
    chain.push(event.cause);
    event = cause;
  }
  return chain;
}

/** At most this many messages of an event are followed forwards. */
const MAX_EFFECTS = 4;

/** The events that handle what `index` has sent to or for a client or another group, and the replies to that. */
function effectsOf(run, index, steps = 2) {
  const handlers = run.serviceMessagesOf(index).slice(0, MAX_EFFECTS).flatMap((message) => message.handlingEvents?.slice(0, 1) ?? []);
  return handlers.flatMap((event) => [event, ...(steps > 1 && !run.messages[run.events[event].message].reply ? effectsOf(run, event, steps - 1) : [])]);
}

/** The events that explain the violation: the key events, what triggered them, and what they led to. */
export function explanation(run) {
  const chain = new Set(run.keyEvents);
  for (const key of run.keyEvents) {
    const steps = key === run.keyEvents.at(-1) ? STEPS_FROM_END : STEPS_FROM_KEY_EVENT;
    causesOf(run, key, steps).forEach((event) => chain.add(event));
    for (const effect of effectsOf(run, key)) chain.add(effect).add(run.operationAt(effect)?.from ?? effect);
  }
  for (const message of chain.size ? (run.sentIn.get(run.focus) ?? []).slice(0, MAX_EFFECTS) : []) {
    if (run.messages[message].reply) run.messages[message].handlingEvents?.forEach((event) => chain.add(event));
  }
  // if no message explains the failure of a client, its last exchanges show what it was doing instead
  const lane = run.events[run.keyEvents.at(-1)]?.lane;
  if (run.lanes[lane]?.role === 'client' && !run.keyEvents.some((event) => run.events[event].message !== undefined)) {
    const last = run.messages.filter((message) => [message.from, message.to].includes(lane) && message.event !== undefined).slice(-MAX_EFFECTS);
    last.flatMap((message) => [message.event, ...(message.handlingEvents ?? [])]).forEach((event) => chain.add(event));
  }
  if (chain.size > 0 && run.events.at(-1).kind === 'end') chain.add(run.events.length - 1);
  return chain;
}
