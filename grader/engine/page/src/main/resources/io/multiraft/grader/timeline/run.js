// SPDX-License-Identifier: Apache-2.0
// The run: events, messages and the state of each node. Knows the format of the data, but nothing about drawing.

import { say } from './messages.js';

/** Messages that need more time than this are shown as late, in microseconds. */
const LATE_MICROS = 60_000;

/** Marks that say little about the course of a run. */
const MINOR_MARKS = new Set(['ignored', 'compact', 'call', 'result']);

/** The marks of an event are shown in this order; others come last. */
const IMPORTANT_MARKS = ['crash', 'cause', 'refusal', 'bucket', 'config', 'truncate', 'restart', 'candidate', 'leader', 'vote', 'follower', 'snapshot', 'append', 'apply'];

const RAFT_METHODS = new Set(['RequestVote', 'AppendEntries', 'InstallSnapshot']);
const TRANSACTION_METHODS = new Set(['RUN', 'PREPARE', 'DECIDE', 'FINISH', 'FORGET', 'OTHER']);

const rankOf = ({ kind }) => (IMPORTANT_MARKS.includes(kind) ? IMPORTANT_MARKS.indexOf(kind) : IMPORTANT_MARKS.length);

/** From lab 2 on, these marks are the bookkeeping of Raft. */
const RAFT_MARKS = new Set(['append', 'commit', 'vote', 'term', 'apply']);

const natural = new Intl.Collator('en', { numeric: true });

export class Run {
  constructor(data) {
    this.lanes = data.lanes ?? [];
    this.events = data.events ?? [];
    this.messages = data.messages ?? [];
    this.bands = data.bands ?? [];
    this.operations = data.operations ?? [];
    this.bucketChanges = data.buckets ?? [];
    this.owners = data.owners ?? [];
    this.keys = data.keys ?? [];
    this.omission = data.omission;
    this.listing = data.listing;
    this.story = data.story;
    this.focus = data.focus;
    this.keyEvents = data.keyEvents ?? [];
    this.earlierSimulationCount = data.earlierSimulationCount ?? 0;
    this.hasLineNumbers = data.hasLineNumbers ?? false;
    this.eventsOfLane = this.lanes.map(() => []);
    this.events.forEach((event, index) => {
      event.marks?.sort((a, b) => rankOf(a) - rankOf(b));
      if (event.lane !== undefined) this.eventsOfLane[event.lane].push(index);
    });
    this.sentIn = new Map();
    this.messages.forEach((message, index) => {
      if (message.event === undefined) return;
      if (!this.sentIn.has(message.event)) this.sentIn.set(message.event, []);
      this.sentIn.get(message.event).push(index);
    });
    // if the test plays both Raft and the clients, the diagram already shows what its steps say
    this.showsSteps = !this.messages.some(Run.isCall);
    this.hasService = this.messages.some((message) => message.topic === 'command' || message.topic === 'transaction');
    this.wrongOperation = this.operations.findLast((operation) => operation.problem);
    this.operationOf = new Map(this.operations.flatMap((operation) => [operation.from, operation.to].map((event) => [event, operation])));
    this.unrecorded = this.events.flatMap((event, from) => (event.kind === 'earlier' && event.lane === undefined ? [{ from, to: this.#endOfOmission(from) }] : []));
    this.roles = this.lanes.map((lane, index) => this.#rolesOf(index));
  }

  /** The first event after a part of the run that is not recorded. Such a part still has faults, starts and commands. */
  #endOfOmission(from) {
    const end = this.events.findIndex(({ kind, marks }, index) => index > from && (kind === 'earlier' ? !marks : kind !== 'fault' && kind !== 'start'));
    return end < 0 ? this.events.length : end;
  }

  /** Whether a node has crashed in or before an event, and has not started again. */
  isDown(lane, index) {
    return this.bands.some((band) => band.kind === 'crash' && band.lane === lane && band.from <= index && index < (band.to ?? Infinity));
  }

  /** The lanes in the order in which they are shown: config servers, servers by group, clients. */
  orderedLanes() {
    const rank = (lane) => (lane.role === 'server' || lane.group || lane.name.startsWith('cfg') || /^n\d+$/.test(lane.name) ? (lane.name.startsWith('cfg') ? 0 : 1) : 2);
    return this.lanes
      .map((lane, index) => index)
      .sort((a, b) => rank(this.lanes[a]) - rank(this.lanes[b]) || natural.compare(this.lanes[a].name, this.lanes[b].name));
  }

  /** A time with its unit; if `digits` is given, without the unit and with this number of decimals. */
  timeText(time, digits) {
    if (this.hasLineNumbers) return digits ? String(time) : say('line-number', { line: time });
    return (time / 1e6).toFixed(digits ?? 6) + (digits ? '' : ' s');
  }

  nameOf(lane) {
    return lane === undefined ? say('network') : this.lanes[lane].name;
  }

  /** Who acts in an event: its node, the test, or the network. */
  actorOf(index) {
    const { lane, kind } = this.events[index];
    return lane === undefined && kind !== 'fault' ? say('test') : this.nameOf(lane);
  }

  /** The messages that an event has sent, without those of Raft. */
  serviceMessagesOf(index) {
    return (this.sentIn.get(index) ?? []).map((number) => this.messages[number]).filter((message) => !RAFT_METHODS.has(message.method));
  }

  /** Whether a message has nothing to do with the story's bucket. */
  isAside(message) {
    if (this.story?.bucket === undefined) return false;
    return message.topic === 'query' || (message.fields?.bucket !== undefined && message.fields.bucket !== String(this.story.bucket));
  }

  /** The role and the term of a node after each event that changes them. */
  #rolesOf(lane) {
    const changes = [];
    let role;
    let term;
    for (const index of this.eventsOfLane[lane]) {
      const state = this.events[index].state;
      if (state && ('role' in state || 'currentTerm' in state)) {
        role = 'role' in state ? state.role : role;
        term = 'currentTerm' in state ? state.currentTerm : term;
        changes.push({ event: index, role, term });
      } else if (this.events[index].kind === 'fault' && this.isDown(lane, index)) {
        changes.push({ event: index, role: undefined, term });
      } else if (this.events[index].kind === 'start' && role) {
        changes.push({ event: index, role, term });
      }
    }
    return changes;
  }

  /**
   * What is known about the state of a node after an event of any node; null values are unknown.
   * @returns {Record<string, any>}
   */
  stateOf(lane, index) {
    const state = {};
    const facts = new Map();
    let last = -1;
    for (const each of this.eventsOfLane[lane] ?? []) {
      if (each > index) break;
      Object.assign(state, this.events[each].state);
      Object.entries(this.events[each].facts ?? {}).forEach(([id, fact]) => (fact ? facts.set(id, fact) : facts.delete(id)));
      last = each;
    }
    if (state.hasFacts) state.facts = [...facts.values()];
    const isOutdated = this.unrecorded.some(({ from, to }) => from <= index && last < to);
    if (!isOutdated || (last === index && this.events[index].kind === 'start')) return state;
    const hasReadData = last === index && this.events[index].marks?.some(({ kind }) => kind === 'apply');
    return hasReadData ? { facts: state.facts, buckets: state.buckets, whyNoFacts: state.whyNoFacts } : {};
  }

  /** The same for the event's own node. */
  stateAfter(index) {
    return this.stateOf(this.events[index].lane, index);
  }

  /** The state before the event, for comparison. */
  stateBefore(index) {
    return this.stateOf(this.events[index].lane, index - 1);
  }

  /** The next or previous event of the same node. */
  neighbour(index, step) {
    const events = this.eventsOfLane[this.events[index].lane];
    return events?.[events.indexOf(index) + step];
  }

  isLate(message) {
    return message.handlingEvents?.length > 0 && this.events[message.handlingEvents.at(-1)].time - message.sent > LATE_MICROS;
  }

  /** The kind of a message, as the filter shows it. */
  static kindOf(message) {
    if (Run.isCall(message)) return say(message.reply ? 'return' : 'call');
    if (Run.isHeartbeat(message)) return say('heartbeat');
    return message.reply ? say('reply', { method: message.method }) : message.method;
  }

  /** Whether the test has passed the message by calling a method. */
  static isCall(message) {
    return message?.method === 'call';
  }

  static isHeartbeat(message) {
    return message.method === 'AppendEntries' && !message.reply && !message.fields?.entries;
  }

  /** What triggered an event, in a few words. */
  trigger(index) {
    const event = this.events[index];
    if (event.message !== undefined) {
      const message = this.messages[event.message];
      if (Run.isCall(message)) return say('call-arrives', { content: message.text });
      if (message.label) return say(this.#isArrival(index) || this.operationAt(index)?.to === index ? 'from' : 'message-from', { message: message.label, sender: this.nameOf(message.from) });
      return `${say('message-from', { message: Run.kindOf(message), sender: this.nameOf(message.from) })} ${message.text ?? ''}`;
    }
    switch (event.kind) {
      case 'timer':
        return say('timer', { name: event.name });
      case 'task':
        if ((event.marks && event.state) || (event.name === 'call' && this.outcome(index))) return '';
        return !this.showsSteps && this.events[index - 1]?.kind === 'step' ? this.events[index - 1].name : say('task', { name: event.name });
      case 'send': {
        const message = this.messages[this.sentIn.get(index)[0]];
        if (message.label && message.reply) return say('replies-to', { receiver: this.nameOf(message.to), content: message.label });
        if (Run.isCall(message) || message.label) return say('sends', { message: message.label ?? message.text });
        const name = message.reply ? Run.kindOf(message) : event.name;
        return `${say('sends', { message: name })} ${message.text ?? ''}`;
      }
      case 'start':
        return event.marks?.some(({ text }) => text === event.name) ? '' : event.name;
      case 'call':
        return say('call');
      case 'return':
        return say('return');
      default:
        return event.name ?? event.kind;
    }
  }

  /** What an event did, in a few words; empty if nothing of interest. Says each thing once, and leaves out the bookkeeping. */
  outcome(index) {
    const { marks = [], prints = [], kind, keys, buckets, message } = this.events[index];
    const textOf = (wanted) => marks.find((mark) => mark.kind === wanted)?.text;
    const onlyAdopts = textOf('config') && !keys && !buckets; // the entry and the next query say nothing more
    const sent = kind === 'send' ? [] : this.serviceMessagesOf(index).filter((each) => !Run.isAnswer(each) && !(onlyAdopts && each.topic === 'query'));
    const isImplied = {
      commit: this.hasService && marks.length > 1,
      append: (this.hasService || buckets || textOf('config')) && textOf('apply'),
      apply: onlyAdopts,
      session: textOf('apply'),
      ignored: true,
      call: sent.some(({ label }) => label?.startsWith(textOf('call'))),
    };
    const request = this.#isArrival(index) && this.messages[message].label;
    const operation = this.operationAt(index);
    return [
      request && !textOf('cause') && !textOf('apply')?.includes(request) && say('call-arrives', { content: request }),
      operation?.to === index && !marks.length && [operation.text, operation.result].filter(Boolean).join(' → '), // the checker's text includes the result
      ...marks.filter((mark) => !isImplied[mark.kind]).map((mark) => mark.text),
      this.answersOf(index),
      ...new Set(sent.map((each) => this.#wordsOfSending(each))),
      prints.length && say('prints', { line: prints[0] }),
    ].filter(Boolean).join(' · ').replace(/\s+/g, ' ');
  }

  #wordsOfSending({ reply, label, method, text, to }) {
    return say(reply ? 'replies-to' : 'sends-to', { message: label ?? method, receiver: this.nameOf(to), content: label ?? text ?? '' });
  }

  /** Whether a message tells a client the outcome of its command. */
  static isAnswer(message) {
    return message.reply && (Run.isCall(message) || ['command', 'transaction'].includes(message.topic));
  }

  /** What has become of the commands that a server handles in an event. */
  answersOf(index) {
    const { kind, marks = [] } = this.events[index];
    const answers = kind === 'send' ? [] : this.serviceMessagesOf(index).filter(Run.isAnswer);
    const isRefusal = answers.length === 1 && answers[0].refusal && marks.filter((mark) => mark.kind === 'ignored').length === 1;
    const lacksOfEffect = isRefusal ? [] : marks.filter((mark) => mark.kind === 'ignored').map(({ text }) => text);
    return [...lacksOfEffect, ...new Set(answers.map((each) => this.#wordsOfSending(each)))].join(' · ').replace(/\s+/g, ' ');
  }

  /** The part of the `outcome` that a shortened label keeps: the outcome of a command, on a server or on its client. */
  resultOf(index) {
    return this.operationAt(index)?.to === index ? (/(→|->) [^·]*[^· ]/.exec(this.outcome(index))?.[0] ?? '') : this.answersOf(index);
  }

  /** Whether a command of a client, or a request of a transaction, reaches a server in this event. */
  #isArrival(index) {
    const message = this.messages[this.events[index].message];
    return ['command', 'transaction'].includes(message?.topic) && !message.reply;
  }

  isArrivalOfCommand(index) {
    return this.#isArrival(index) && this.messages[this.events[index].message].topic === 'command';
  }

  /** The client operation that begins or ends with an event. */
  operationAt(index) {
    return this.operationOf.get(index);
  }

  /**
   * Whether an event takes a transaction further. The retries of one that waits for a lock do not.
   * @param {number} index
   * @returns {boolean}
   */
  #advancesTransaction(index) {
    const event = this.events[index];
    const messages = [this.messages[event.message], ...this.serviceMessagesOf(index)].filter((message) => TRANSACTION_METHODS.has(message?.method));
    return event.kind !== 'timer' && messages.length > 0 && messages.every((message) => !message.refusal);
  }

  /** Whether an event changed something, so that it is not folded. */
  isEventful(index) {
    const event = this.events[index];
    return (
      event.kind === 'fault' ||
      event.kind === 'end' ||
      (event.kind === 'step' && this.showsSteps) ||
      (event.kind === 'start' && (this.showsSteps || event.cause !== undefined)) ||
      Run.isCall(this.messages[event.message]) ||
      this.serviceMessagesOf(index).some(Run.isCall) ||
      this.#advancesTransaction(index) ||
      this.isArrivalOfCommand(index) ||
      this.operationAt(index)?.to === index ||
      (event.keys !== undefined && event.kind === 'earlier') ||
      event.kind === 'call' ||
      event.kind === 'return' ||
      event.prints !== undefined ||
      event.discarded !== undefined ||
      (event.marks ?? []).some((mark) => !MINOR_MARKS.has(mark.kind) && !(this.hasService && RAFT_MARKS.has(mark.kind) && !event.state?.entries && !this.serviceMessagesOf(index).length))
    );
  }

  /** All text of an event, in lower case, for the search. */
  text(index) {
    const event = this.events[index];
    const message = this.messages[event.message];
    return [
      `${this.actorOf(index)} ${this.outcome(index)} ${this.trigger(index)}`,
      say('when', { time: this.timeText(event.time), event: event.number }),
      ...(event.marks ?? []).map((mark) => mark.text),
      ...(event.keys ?? []),
      message?.text,
      ...Object.entries(message?.fields ?? {}).map(([name, value]) => `${name}=${value}`),
      ...(event.writes ?? []),
      ...(event.applied ?? []),
      ...(event.traces ?? []),
      ...(event.prints ?? []),
      ...Object.entries(event.variables ?? {}).map(([name, value]) => `${name}=${value}`),
    ]
      .join('\n')
      .toLowerCase();
  }
}
